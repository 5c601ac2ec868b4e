"""Makes certificate chains with the openssl command: the ones that users have reported, and random ones."""
import dataclasses
import subprocess

HOST = "e0.etcd"  # compare.py gives this name the address 127.0.0.1
KEY_TYPES = {
    "p256": ["EC", "-pkeyopt", "ec_paramgen_curve:P-256"],
    "p384": ["EC", "-pkeyopt", "ec_paramgen_curve:P-384"],
    "secp256k1": ["EC", "-pkeyopt", "ec_paramgen_curve:secp256k1"],
    "rsa1024": ["RSA", "-pkeyopt", "rsa_keygen_bits:1024"],
    "rsa2048": ["RSA", "-pkeyopt", "rsa_keygen_bits:2048"],
    "ed25519": ["ED25519"],
    "ed448": ["ED448"],
}
PSS = "sha256 -sigopt rsa_padding_mode:pss -sigopt rsa_pss_saltlen:"

# An extension's usual value, and the others that a random chain may have. None leaves it out.
LEAF_EXTENSIONS = {
    "subjectAltName": [f"DNS:{HOST},IP:127.0.0.1", None, "DNS:*.etcd", "DNS:E0.ETCD", "DNS:*.*", "DNS:e*.etcd",
                       "DNS:*.e0.etcd", "IP:127.0.0.1", "IP:10.0.0.1", "DNS:other.test", f"critical,DNS:{HOST}",
                       f"DNS:{HOST},email:ann@corp.test", f"DNS:{HOST},URI:spiffe://corp.test/etcd",
                       f"DNS:{HOST},DNS:other.test", f"DNS:{HOST}."],
    "keyUsage": ["critical,digitalSignature,keyEncipherment", None, "keyEncipherment,dataEncipherment",
                 "nonRepudiation,keyEncipherment", "keyCertSign,cRLSign", "keyAgreement"],
    "extendedKeyUsage": ["serverAuth,clientAuth", None, "serverAuth", "clientAuth", "anyExtendedKeyUsage",
                         "codeSigning", "critical,clientAuth,serverAuth,1.2.3.4", "msSGC"],
    "basicConstraints": ["CA:FALSE", None, "CA:TRUE"],
    "authorityKeyIdentifier": ["keyid", "none", "keyid,issuer:always", "issuer:always"],
    "subjectKeyIdentifier": ["hash", "none"],
    "nsCertType": [None, "server", "client", "critical,server,client"],
    "certificatePolicies": [None, "1.2.3.1", "critical,1.2.3.2"],
    "1.2.3.5": [None, "ASN1:NULL", "critical,ASN1:NULL"],
}
CA_EXTENSIONS = {
    "basicConstraints": ["critical,CA:TRUE", None, "CA:FALSE", "CA:TRUE,pathlen:0", "CA:TRUE,pathlen:1"],
    "keyUsage": ["critical,keyCertSign,cRLSign", None, "digitalSignature", "digitalSignature,keyCertSign"],
    "extendedKeyUsage": [None, "serverAuth", "clientAuth", "anyExtendedKeyUsage", "serverAuth,clientAuth"],
    "subjectKeyIdentifier": ["hash", "none", "01:02:03"],
    "authorityKeyIdentifier": ["none", "keyid,issuer"],
    "nameConstraints": [None, "critical,permitted;DNS:etcd", "permitted;DNS:.etcd", "permitted;DNS:localhost",
                        f"critical,permitted;DNS:{HOST},permitted;IP:127.0.0.0/255.0.0.0", f"excluded;DNS:{HOST}",
                        "excluded;DNS:e1.etcd", "permitted;IP:10.0.0.0/255.0.0.0", "excluded;IP:127.0.0.0/255.0.0.0",
                        "permitted;email:corp.test", "excluded;email:ann@corp.test", "permitted;URI:other.test",
                        "permitted;URI:corp.test", "permitted;dirName:elsewhere",
                        "critical,permitted;dirName:elsewhere"],
    "certificatePolicies": [None, "1.2.3.1", "2.5.29.32.0"],
    "policyConstraints": [None, "requireExplicitPolicy:0"],
    "subjectAltName": [None, "DNS:ca.test"],
}


@dataclasses.dataclass
class Spec:
    """One certificate. Extensions that are not named have their usual value."""

    extensions: dict = dataclasses.field(default_factory=dict)
    key: str = "p256"
    digest: str = "sha256"
    days: int = 2
    version_1: bool = False
    name: str = ""  # the common name; by default unique
    has_issuer_subject: bool = False
    negative_serial: bool = False


@dataclasses.dataclass
class Chain:
    title: str
    leaf: Spec = dataclasses.field(default_factory=Spec)
    root: Spec = dataclasses.field(default_factory=Spec)
    intermediates: list = dataclasses.field(default_factory=list)  # from the root down
    # root, renewed (the root issued again), twin (same subject, other key), twin-then-root, expired-then-root,
    # intermediate (the lowest), or leaf.
    trust: str = "root"
    sent: str = "chain"  # or leaf, reversed, with-root


def reported_chains():
    kubernetes = {"keyUsage": "keyEncipherment,dataEncipherment", "authorityKeyIdentifier": "keyid,issuer:always"}
    no_ids = {"authorityKeyIdentifier": "none", "subjectKeyIdentifier": "none"}
    return [
        Chain("usual"),
        Chain("Kubernetes' openssl recipe", Spec(kubernetes, "rsa2048"), Spec(key="rsa2048")),
        Chain("the same with a renewed CA", Spec(kubernetes, "rsa2048"), Spec(key="rsa2048"), trust="renewed"),
        Chain("any extended usage", Spec({"extendedKeyUsage": "anyExtendedKeyUsage"})),
        Chain("only serverAuth", Spec({"extendedKeyUsage": "serverAuth"})),
        Chain("the certificate is its own CA", Spec(CA_USED_AS_LEAF), trust="leaf"),
        Chain("the CA's subject", Spec(no_ids, has_issuer_subject=True)),
        Chain("version 1 with the CA's subject", Spec(version_1=True, has_issuer_subject=True)),
        Chain("an old and a new CA of one name", Spec(no_ids), trust="twin-then-root"),
        Chain("another CA of the same name", trust="twin"),
        Chain("a short wildcard", Spec({"subjectAltName": "DNS:*.etcd"})),
        Chain("an absolute name that only /etc/hosts knows", Spec({"subjectAltName": f"DNS:{HOST}."})),
        Chain("a constrained CA, and only a common name", Spec({"subjectAltName": None}, name="jane.doe"),
              Spec({"nameConstraints": "critical,permitted;DNS:localhost"})),
        Chain("RSA 1024", Spec(key="rsa1024")),
        Chain("a trusted intermediate signed with SHA-1", intermediates=[Spec(digest="sha1")], trust="intermediate"),
        Chain("the host as common name", Spec({"subjectAltName": None}, name=HOST)),
        Chain("a CA without basicConstraints", root=Spec({"basicConstraints": None})),
    ]


CA_USED_AS_LEAF = {"basicConstraints": "CA:TRUE", "keyUsage": "keyCertSign,cRLSign", "extendedKeyUsage": None}


def random_spec(random, choices, odds, is_root=False):
    def pick(usual, *others):
        return random.choice(others) if random.random() < odds else usual

    # etcd does not start with a trusted CA that it cannot parse, and has no TLS signature scheme for some keys.
    odd_keys = ["secp256k1", "ed448"] if choices is CA_EXTENSIONS and not is_root and random.random() < 0.3 else []
    extensions = {name: pick(*values) for name, values in choices.items() if random.random() < 0.8}
    return Spec({name: value for name, value in extensions.items() if value != choices[name][0]},
                key=random.choice(["p256", "p256", "p384", "rsa1024", "rsa2048", "ed25519", *odd_keys]),
                digest=pick("sha256", "sha1", "sha224", "sha384", "sha512", PSS + "digest", PSS + "20"),
                days=pick(2, 2, 2, 0), version_1=pick(False, False, False, True),
                has_issuer_subject=pick(False, True), negative_serial=not is_root and pick(False, False, False, True))


def random_chain(random, title):
    odds = random.choice([0.05, 0.15, 0.3])
    intermediates = [random_spec(random, CA_EXTENSIONS, odds / 2) for _ in range(random.choice([0, 0, 1, 1, 2]))]
    chain = Chain(title, random_spec(random, LEAF_EXTENSIONS, odds), random_spec(random, CA_EXTENSIONS, odds, True),
                  intermediates, sent=random.choice(["chain"] * 5 + ["leaf", "reversed", "with-root"]))
    chain.trust = random.choice(["root"] * 5 + ["renewed", "twin", "twin-then-root", "expired-then-root", "leaf",
                                                "intermediate"])
    for spec in {"leaf": [chain.leaf], "intermediate": [chain.leaf, *intermediates]}.get(chain.trust, []):
        spec.negative_serial = False
        spec.key = "p256" if spec.key == "secp256k1" else spec.key
    if chain.trust == "leaf":
        # OpenSSL does not present a leaf whose signature Go's signature_algorithms_cert omits, so etcd would not see it.
        chain.leaf.digest = chain.leaf.digest.replace("sha224", "sha1")
        for spec in intermediates:
            spec.key = spec.key.replace("ed448", "ed25519")
    return chain


def openssl(*words):
    done = subprocess.run(["openssl", *map(str, words)], capture_output=True, text=True, check=False)
    if done.returncode != 0:
        raise RuntimeError(f"openssl {words}: {done.stderr}")


@dataclasses.dataclass
class Issued:
    file: object
    key: object
    key_type: str
    name: str
    has_key_id: bool = False


class Authority:
    """Writes chains to a directory. Keys are shared between chains, because making them is slow."""

    def __init__(self, directory):
        self.directory = directory
        self.serial = 0

    def key(self, key_type, owner):
        path = self.directory / f"{key_type}-{owner}.key"
        if not path.exists():
            openssl("genpkey", "-algorithm", *KEY_TYPES[key_type], "-out", path)
            openssl("pkey", "-in", path, "-pubout", "-out", path.with_suffix(".pub"))
        return path

    def issue(self, spec, choices, owner, name, issuer):
        self.serial += 1
        base = self.directory / str(self.serial)
        name = issuer.name if issuer and spec.has_issuer_subject else spec.name or name
        issued = Issued(base.with_suffix(".pem"), self.key(spec.key, owner), spec.key, name)
        words = ["x509", "-new", "-subj", f"/CN={name}", "-days", spec.days, "-out", issued.file,
                 "-set_serial", -self.serial if spec.negative_serial else self.serial]
        if issuer:
            words += ["-force_pubkey", issued.key.with_suffix(".pub"), "-CA", issuer.file, "-CAkey", issuer.key]
        else:
            words += ["-key", issued.key]
        signer = (issuer or issued).key_type
        if signer.startswith("rsa"):
            words += f"-{spec.digest}".split()
        elif not signer.startswith("ed"):
            words.append("-" + spec.digest.split()[0])
        if not spec.version_1:
            values = {key: options[0] for key, options in choices.items()} | spec.extensions
            if issuer and not issuer.has_key_id and values["authorityKeyIdentifier"] == "keyid":
                values["authorityKeyIdentifier"] = "none"
            issued.has_key_id = values["subjectKeyIdentifier"] != "none"
            lines = [f"{key}={value}" for key, value in values.items() if value]
            base.write_text("\n".join(["[ext]", *lines, "[elsewhere]", "O=Elsewhere", ""]))
            words += ["-extfile", base, "-extensions", "ext"]
        openssl(*words)
        return issued

    def write(self, chain, number):
        """Returns the files of the presented chain, of its key, and of the trusted CAs."""
        def make_root(owner="root", **changes):
            return self.issue(dataclasses.replace(chain.root, **changes), CA_EXTENSIONS, owner, f"root {number}", None)

        path = [make_root()]
        for depth, spec in enumerate(chain.intermediates):
            path.append(self.issue(spec, CA_EXTENSIONS, depth, f"intermediate {number}.{depth}", path[-1]))
        leaf = self.issue(chain.leaf, LEAF_EXTENSIONS, "leaf", f"leaf {number}", path[-1])
        trusted = {"root": lambda: path[:1], "renewed": lambda: [make_root()], "twin": lambda: [make_root("twin")],
                   "twin-then-root": lambda: [make_root("twin"), path[0]], "intermediate": lambda: path[-1:],
                   "expired-then-root": lambda: [make_root(days=0), path[0]], "leaf": lambda: [leaf]}[chain.trust]()
        sent = {"chain": path[:0:-1], "leaf": [], "reversed": path[1:], "with-root": path[::-1]}[chain.sent]
        files = self.directory / f"chain-{number}.pem", self.directory / f"trusted-{number}.pem"
        for file, certificates in zip(files, ([leaf, *sent], trusted), strict=True):
            file.write_text("".join(one.file.read_text() for one in certificates))
        return files[0], leaf.key, files[1]
