#!/usr/bin/env python3
"""Reads the hardening that SECURITY.md promises from programs for amd64 or arm64. They must have their symbols.

Usage: hardening.py PROGRAM...

Debian's static libraries bring canaries of their own, so only the code in the namespace quorate counts. As a control, a
program that is compiled without the protections must lack each of them.
"""

import re
import subprocess
import sys
import tempfile
from collections import Counter, defaultdict
from pathlib import Path

# Patterns in a function's instructions.
CALLS = {
    "stack canaries": r"__stack_chk_fail",
    "_FORTIFY_SOURCE": r"__\w+_chk[^_\w]",
    "library assertions": r"__glibcxx_assert_fail",
}
STACK_PROBE = r"sub +\$0x1000,%rsp\n.*or[bq] +\$0x0,\(%rsp\)|sub\tsp, sp, #0x10, lsl #12\n.*str\txzr|str\txzr, \[sp, #1024\]"
LANDING_PAD = r"endbr64|paciasp|bti\tc"
# A library of this many functions has some with a buffer or a pointer to a local variable.
LIBRARY_SIZE_MIN = 50
CONTROL = "namespace quorate::control {\n" + "".join(f"int F{i}(int* a) {{ return a[{i}]; }}\n" for i in range(60)) + "}\nint main() {}"
UNPROTECTED = ["-O2", "-fno-stack-protector", "-U_FORTIFY_SOURCE", "-fcf-protection=none", "-no-pie", "-Wl,-z,norelro,-z,lazy,-z,execstack"]


def output(*command):
    return subprocess.check_output(command, text=True)


def name_addresses(text, program):
    """Without a PLT, arm64 code computes or loads a function's address from a page and an offset, and objdump names only the page."""
    names = {int(address, 16): name for address, name in re.findall(r"^(\w+) [TtWw] (\S+)", output("nm", program), re.MULTILINE)}
    slots = re.findall(r"^(\w+) +\w+ R_AARCH64_GLOB_DAT +\w+ (\w+)", output("readelf", "-rW", program), re.MULTILINE)
    names |= {int(address, 16): name for address, name in slots}
    return re.sub(r"adrp\t(x\d+), (\w+) .*\n.*(?:add\t\1, |ldr\t\1, \[)\1, #(\w+)",
                  lambda pair: f"adrl\t<{names.get(int(pair[2], 16) + int(pair[3], 0))}>", text)


def own_functions(program, objdump):
    """Returns the instructions of each function that other files can call, by its namespace."""
    symbols = re.findall(r"^(\w+) [Tt] (quorate(?:::[a-z_0-9]+)*)::[A-Z][\w:~\[\]]*\((?!.*(?:lambda|anonymous))", output("nm", "-C", program), re.MULTILINE)
    namespaces = {int(address, 16): namespace for address, namespace in symbols}
    bounds = [f"--start-address={min(namespaces)}", f"--stop-address={max(namespaces) + 4096}"]
    text = name_addresses(output(objdump, "-d", "--no-show-raw-insn", *bounds, program), program)
    functions = defaultdict(list)
    for address, name, body in re.findall(r"^(\w+) <(.*)>:\n((?:.+\n)+)", text, re.MULTILINE):
        # The compiler calls its own clones of a function, such as NAME.cold, only directly.
        if int(address, 16) in namespaces and "." not in name:
            functions[namespaces[int(address, 16)]].append(body)
    return functions


def find_missing(program):
    headers = output("readelf", "-hldW", program)
    functions = own_functions(program, "aarch64-linux-gnu-objdump" if "AArch64" in headers else "objdump")
    bodies = [body for library in functions.values() for body in library]
    large = {name: library for name, library in functions.items() if len(library) >= LIBRARY_SIZE_MIN}
    counts = Counter(name for body in bodies for name, pattern in CALLS.items() if re.search(pattern, body))
    has = {
        "PIE": re.search(r"FLAGS_1.*\bPIE\b", headers),
        "RELRO": "GNU_RELRO" in headers,
        "BIND_NOW": re.search(r"FLAGS.*\b(BIND_)?NOW\b", headers),
        "a stack that is not executable": re.search(r"GNU_STACK.* RW ", headers),
        "stack clash protection": any(re.search(STACK_PROBE, body) for body in bodies),
        **{name: counts[name] for name in CALLS},
    }
    for name, library in large.items():
        has[f"stack canaries in {name}"] = any(re.search(CALLS["stack canaries"], body) for body in library)
        has[f"control-flow protection in {name}"] = all(re.search(LANDING_PAD, body.split("\n", 1)[0]) for body in library)
    print(f"{program}: {len(bodies)} functions, {len(large)} large libraries, {dict(counts)}")
    return [name for name, found in has.items() if not found], len(has)


def check_control():
    with tempfile.TemporaryDirectory() as directory:
        program = Path(directory) / "control"
        flags = [flag for flag in UNPROTECTED if "cf-protection" not in flag or "x86_64" in output("uname", "-m")]
        subprocess.run(["g++", "-std=c++23", *flags, "-x", "c++", "-", "-o", program], input=CONTROL, text=True, check=True)
        missing, checks = find_missing(program)
    if len(missing) != checks or checks != len(CALLS) + 7:
        sys.exit(f"the control lacks only: {', '.join(missing)}")


def main():
    if len(sys.argv) < 2:
        sys.exit(__doc__)
    check_control()
    failures = [f"{program} lacks {name}" for program in sys.argv[1:] for name in find_missing(program)[0]]
    sys.exit("\n".join(failures) or None)


if __name__ == "__main__":
    main()
