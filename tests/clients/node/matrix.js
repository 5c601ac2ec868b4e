// etcd3, the Node.js client, in the client matrix. tests/partial_failures/README.md has the protocol.
'use strict';

const { readFileSync } = require('node:fs');
const { createInterface } = require('node:readline');
const { Etcd3 } = require('etcd3');

const { NAME, ENDPOINTS, TTL, TIMEOUT, LONG_TIMEOUT } = process.env;
const { CLIENT_CACERT, CLIENT_CERT, CLIENT_KEY, CLIENT_USER, CLIENT_PASSWORD } = process.env;

const deadlineIn = (seconds) => ({ deadline: Date.now() + 1000 * seconds });

// The members have no names here. grpc-js passes their address as the TLS server name, which Node.js refuses.
const tls = require('node:tls');
const { connect } = tls;
tls.connect = ({ servername, ...options }, ...rest) => connect({ ...options, host: servername }, ...rest);

const client = new Etcd3({
  hosts: ENDPOINTS.split(',').map((address) => (CLIENT_CACERT ? `https://${address}` : address)),
  defaultCallOptions: (call) => (call.isStream ? {} : deadlineIn(TIMEOUT)),
  ...(CLIENT_CACERT && {
    credentials: {
      rootCertificate: readFileSync(CLIENT_CACERT),
      certChain: readFileSync(CLIENT_CERT),
      privateKey: readFileSync(CLIENT_KEY),
    },
    auth: { username: CLIENT_USER, password: CLIENT_PASSWORD },
  }),
});

async function call() {
  await client.put(`/puts/${NAME}`).value('value');
  await client.getAll().prefix('/page/').buffers();
}

const longCall = () => client.getAll().prefix('/page/').options(deadlineIn(LONG_TIMEOUT)).buffers();

function watch(key, onEvent, onEnd) {
  const watcher = client.watch().key(key).watcher();
  watcher.on('put', (pair) => console.log(`${onEvent} ${pair.value}`));
  watcher.on('error', (error) => console.log(`${onEnd} ${error}`));
}

// The last failure is the one that reports the loss, so it is not counted.
function reportLoss(lease, onEnd) {
  let failures = 0;
  lease.on('keepaliveSucceeded', () => { failures = 0; });
  lease.on('keepaliveFailed', () => { failures += 1; });
  lease.on('lost', () => console.log(`${onEnd} the lease ended after ${failures - 1} failed renewals`));
}

async function main() {
  const lease = client.lease(Number(TTL));
  await lease.put(`/leases/${NAME}`).value('');
  reportLoss(lease, 'lease-ended');
  const lock = await client.lock(`/locks/${NAME}`).ttl(Number(TTL)).acquire();
  reportLoss(lock.lease, 'lock-ended');
  watch('/watched', 'event', 'watch-ended');
  watch(`/idle/${NAME}`, 'idle-event', 'idle-ended');
  for await (const line of createInterface({ input: process.stdin })) {
    const [result, prefix] = line === 'long-call' ? [longCall(), 'long-'] : [call(), ''];
    result.then(() => console.log(`${prefix}ok`), (error) => console.log(`${prefix}failed ${error}`));
  }
}

// The library leaves rejections unhandled while it reconnects a watch.
process.on('unhandledRejection', (error) => console.error(`unhandled rejection: ${error}`));
main().catch((error) => {
  console.error(error);
  process.exit(1);
});
