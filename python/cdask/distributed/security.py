"""Certificates for clusters under TLS.   Source: distributed.security."""
from __future__ import annotations

import datetime
import os
import pathlib
import shutil
import sys
import tempfile
import weakref
from typing import Any

from .. import config

ROLES = ("client", "scheduler", "worker")
FILES = ("tls_ca_file", *(f"tls_{role}_{file}" for role in ROLES for file in ("cert", "key")))
OWNER_ONLY = "distributed.comm.owner-only"
REQUIRE_ENCRYPTION = "distributed.comm.require-encryption"

of_local_clusters: weakref.WeakValueDictionary[str, Security] = weakref.WeakValueDictionary()  # by the scheduler's address
owner_only_workers: set[str] = set()  # the addresses of such workers in threads, which may outlive the setting


class Security:
    """Certificates for addresses that begin with tls://.

    Parameters
    ----------
    tls_ca_file : str
        PEM file with the certificate authority to trust.
    tls_client_cert : str
        PEM file with this client's certificate.
    tls_client_key : str, optional
        PEM file with the key of that certificate. Default: it is in the same file.
    require_encryption : bool
        Whether to refuse addresses without TLS.
    **kwargs
        `tls_scheduler_cert`, `tls_scheduler_key`, `tls_worker_cert` and `tls_worker_key`: the same for a :class:`Scheduler` and a
        :class:`Worker`.

    Raises
    ------
    TypeError
        Unknown options.
    """

    def __init__(self, tls_ca_file: Any = None, tls_client_cert: Any = None, tls_client_key: Any = None,
                 require_encryption: bool = False, **kwargs: Any) -> None:
        self.tls_ca_file, self.tls_client_cert, self.tls_client_key = tls_ca_file, tls_client_cert, tls_client_key
        self.require_encryption = require_encryption
        for name in (f"tls_{role}_{file}" for role in ROLES[1:] for file in ("cert", "key")):
            setattr(self, name, kwargs.pop(name, None))
        if kwargs:
            raise TypeError(f"Security got an unexpected keyword argument {next(iter(kwargs))!r}")

    @staticmethod
    def temporary(**kwargs: Any) -> Security:
        """A new self-signed certificate for all roles, in a private file that is deleted with this object.

        Follows :meth:`distributed.security.Security.temporary`.

        Parameters
        ----------
        **kwargs
            Other arguments of :class:`Security`.

        Returns
        -------
        Security

        Raises
        ------
        ImportError
            The package cryptography is not installed.
        """
        pems = dict.fromkeys(("tls_ca_file", *(f"tls_{role}_cert" for role in ROLES)), self_signed_pem().decode())
        return with_files({"require_encryption": True, **pems, **kwargs})


def with_files(arguments: dict[str, Any]) -> Security:
    """A Security of these arguments. Those that hold a PEM itself, as in Dask, are written to private files that it owns."""
    made = Security(**arguments)
    if pems := {name: value for name, value in arguments.items() if isinstance(value, str) and "\n" in value}:
        folder = tempfile.mkdtemp(prefix="cdask-tls-")
        weakref.finalize(made, remove_folder, folder, os.getpid())
        for name, pem in pems.items():
            path = pathlib.Path(folder, f"{list(pems.values()).index(pem)}.pem")
            path.write_text(pem)
            setattr(made, name, str(path))
    return made


def in_files(security: Any) -> Any:
    """The library reads certificates from files, and Dask's temporary ones are strings. Anything else is returned as it is."""
    given = security if isinstance(security, dict) else {name: getattr(security, name, None)
                                                         for name in (*FILES, "require_encryption")}
    return with_files(given) if any(isinstance(value, str) and "\n" in value for value in given.values()) else security


def configured_files() -> dict[str, Any]:
    """The settings under distributed.comm.tls, as arguments of Security."""
    keys = ("ca-file", *(f"{role}.{file}" for role in ROLES for file in ("cert", "key")))
    return {name: file for name, key in zip(FILES, keys) if (file := config.get(f"distributed.comm.tls.{key}", None))}


def for_local_cluster(security: Any, protocol: str | None) -> Security | None:
    """The certificates that these arguments of a LocalCluster ask for. None: it uses TCP."""
    if not security and (protocol in ("tls", "tls://") if protocol else config.get(REQUIRE_ENCRYPTION, False)):
        security = configured_files()
    scheme = protocol.removesuffix("://") if protocol else "tls" if security else "tcp"
    if scheme not in ("tcp", "tls"):
        raise NotImplementedError(f"protocol={protocol!r}: a local cluster uses TCP or TLS")
    if scheme == "tcp":
        if security:
            raise ValueError(f"protocol={protocol!r} has no encryption: leave it out to use security=")
        check_encryption("tcp://")
        return None
    if security is True or not security:
        return Security.temporary()
    if not isinstance(security, dict) and not hasattr(security, "tls_ca_file"):
        raise TypeError(f"security must be True, a Security or a dict, got {type(security).__name__}")
    made: Security = in_files(security) if isinstance(security, Security) else with_files(
        security if isinstance(security, dict) else {name: getattr(security, name) for name in FILES})
    if missing := [name for name in FILES if not name.endswith("_key") and not getattr(made, name)]:
        raise ValueError(f"security= lacks {', '.join(missing)}; security=True makes temporary certificates")
    return made


def is_owner_only(settings: Any = config) -> bool:
    """`settings` has a method get(), as cdask.config. The library itself reads Dask's files and variables."""
    return str(settings.get(OWNER_ONLY, False)).lower() not in ("", "0", "false", "no", "off", "none", "null")


def worker_options(security: Security | None) -> list[str]:
    """The options of `cdask worker` for these certificates."""
    return [f"--{field.replace('_', '-')}={os.path.abspath(os.fsdecode(path))}"
            for field, path in tls_fields(security, "worker", "tls://").items() if path]


def remove_folder(folder: str, owner: int) -> None:
    if os.getpid() == owner:  # and not a forked child
        shutil.rmtree(folder, ignore_errors=True)


def self_signed_pem() -> bytes:
    """A certificate and its key."""
    try:
        from cryptography import x509
        from cryptography.hazmat.primitives import hashes, serialization
        from cryptography.hazmat.primitives.asymmetric import ec
    except ImportError as error:
        raise ImportError("Security.temporary() needs the package cryptography: pip install cryptography") from error
    key, now = ec.generate_private_key(ec.SECP256R1()), datetime.datetime.now(datetime.timezone.utc)
    name = x509.Name([x509.NameAttribute(x509.NameOID.COMMON_NAME, "cdask")])
    certificate = x509.CertificateBuilder(name, name, key.public_key(), x509.random_serial_number(),
                                          now - datetime.timedelta(days=1), now + datetime.timedelta(days=365))
    encoding = serialization.Encoding.PEM
    return bytes(certificate.sign(key, hashes.SHA256()).public_bytes(encoding)
                 + key.private_bytes(encoding, serialization.PrivateFormat.PKCS8, serialization.NoEncryption()))


def command_line_files(role: str) -> dict[str, str]:
    """The certificates that this worker process was started with, as arguments of Security for `role`."""
    names = {"--tls-ca-file": "tls_ca_file", "--tls-cert": f"tls_{role}_cert", "--tls-key": f"tls_{role}_key"}
    words = [part for word in sys.argv for part in word.split("=", 1)]
    return {names[word]: words[i + 1] for i, word in enumerate(words[:-1]) if word in names}


def tls_fields(security: Security | dict[str, Any] | None, role: str, address: str) -> dict[str, bytes | None]:
    """The fields of the library's options for a client, scheduler or worker that speaks the protocol of `address`."""
    security = Security(**security) if isinstance(security, dict) else security
    check_encryption(address, bool(security and security.require_encryption))
    if security is None or not address.startswith("tls://"):
        return {}
    files = security.tls_ca_file, getattr(security, f"tls_{role}_cert"), getattr(security, f"tls_{role}_key")
    return {field: path and os.fsencode(path) for field, path in zip(("tls_ca_file", "tls_cert", "tls_key"), files)}


def check_encryption(address: str, is_required: bool = False) -> None:
    """Refuses an address without TLS where encryption is required, here or by the configuration."""
    if not address.startswith("tls://") and (is_required or config.get(REQUIRE_ENCRYPTION, False)):
        shown = f"***@{address.rpartition('@')[2]}" if "@" in address else address
        raise RuntimeError(f"encryption required by Dask configuration, refusing communication from/to {shown!r}")
