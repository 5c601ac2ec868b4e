"""The streams of `kubectl exec`: WebSocket messages (RFC 6455) whose first byte names a channel."""

import base64
import hashlib
import itertools
import json
import os
import select
import ssl
import struct
import subprocess

from .api import Json

STDIN, STDOUT, STDERR, STATUS, END_OF_INPUT = 0, 1, 2, 3, 255  # channels
BINARY, CLOSE, PING, PONG = 2, 8, 9, 10  # opcodes
FINAL = 0x80
CHUNK_BYTES = 1 << 15  # fits a frame with a 16-bit length


def accept_key(key: str) -> str:
    return base64.b64encode(hashlib.sha1(f"{key}258EAFA5-E914-47DA-95CA-C5AB0DC85B11".encode()).digest()).decode()


def exit_status(code: int) -> Json:
    if code == 0:
        return {"status": "Success"}
    cause = {"reason": "ExitCode", "message": str(code if code > 0 else 128 - code)}
    return {"status": "Failure", "reason": "NonZeroExitCode", "details": {"causes": [cause]}}


class Session:
    """Uses one thread, because a TLS connection must not be read and written at the same time."""

    def __init__(self, connection: ssl.SSLSocket) -> None:
        self._connection = connection
        self._input = bytearray()
        self._input_ended = False

    def relay(self, process: subprocess.Popen[bytes]) -> None:
        """Returns when the process has exited. Raises OSError if the client disconnects first."""
        assert process.stdout and process.stderr
        connection, stdin = self._connection.fileno(), process.stdin
        outputs = {process.stdout.fileno(): STDOUT, process.stderr.fileno(): STDERR}
        while outputs:
            readable, writable, _ = select.select([connection, *outputs], [stdin] if stdin and self._input else [], [])
            if connection in readable:
                self._receive_frame()
                while self._connection.pending():
                    self._receive_frame()
            for pipe in outputs.keys() & readable:
                if data := os.read(pipe, CHUNK_BYTES):
                    self._send(BINARY, bytes([outputs[pipe]]) + data)
                else:
                    del outputs[pipe]
            if writable:
                self._write_input(writable[0].fileno())
            if stdin and self._input_ended and not self._input:
                stdin.close()
        self._send(BINARY, bytes([STATUS]) + json.dumps(exit_status(process.wait())).encode())
        self._send(CLOSE, struct.pack("!H", 1000))  # normal closure
        while self._connection.recv(CHUNK_BYTES):  # closing with unread data would reset the connection
            pass

    def _write_input(self, pipe: int) -> None:
        try:
            del self._input[: os.write(pipe, self._input[: select.PIPE_BUF])]
        except BrokenPipeError:
            self._input.clear()

    def _send(self, opcode: int, payload: bytes) -> None:
        length = bytes([len(payload)]) if len(payload) < 126 else struct.pack("!BH", 126, len(payload))
        self._connection.sendall(bytes([FINAL | opcode]) + length + payload)

    def _read(self, size: int) -> bytes:
        data = b""
        while len(data) < size:
            if not (chunk := self._connection.recv(size - len(data))):
                raise ConnectionError("the client has disconnected")
            data += chunk
        return data

    def _receive_frame(self) -> None:
        first, second = self._read(2)
        opcode, length = first & 0x0F, second & 0x7F
        if length >= 126:
            length = int.from_bytes(self._read(2 if length == 126 else 8), "big")
        mask = itertools.cycle(self._read(4))
        payload = bytes(byte ^ next(mask) for byte in self._read(length))
        if opcode == CLOSE or not first & FINAL:  # client-go sends each message as one frame
            raise ConnectionError("the client has closed the stream, or fragmented a message")
        if opcode == PING:
            self._send(PONG, payload)
        elif payload == bytes([END_OF_INPUT, STDIN]):
            self._input_ended = True
        elif payload.startswith(bytes([STDIN])):
            self._input += payload[1:]
