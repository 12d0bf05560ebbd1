"""Real servers on 127.0.0.1 for tests and benchmarks: S3 (SeaweedFS), HTTP and HTTPS (nginx), PostgreSQL and MariaDB."""
from __future__ import annotations

import contextlib
import ctypes
import glob
import json
import os
import shutil
import signal
import socket
import subprocess
import tempfile
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

from ports import free_port

ROOT = Path(__file__).resolve().parent.parent
KEY, SECRET = "TESTKEY", "test-secret-0123456789"
PRCTL, SET_PARENT_DEATH_SIGNAL = ctypes.CDLL(None).prctl, 1  # so that a test that is killed leaves no server
STARTS_WITHIN = 120  # seconds, on a busy machine


def program(name: str) -> str | None:
    """Where tools/bootstrap.sh or Debian puts it."""
    places = [str(ROOT / "build/conda/bin"), *sorted(glob.glob("/usr/lib/postgresql/*/bin")), "/usr/sbin", os.environ["PATH"]]
    return shutil.which(name, path=os.pathsep.join(places))


def isolated(environment: dict[str, str]) -> dict[str, str]:
    """Without the user's credentials and proxies, and without the metadata service of cloud instances."""
    kept = {name: value for name, value in environment.items()
            if not name.startswith(("AWS_", "FSSPEC_")) and "_proxy" not in name.lower()}
    return {**kept, "AWS_EC2_METADATA_DISABLED": "true", "AWS_CONFIG_FILE": os.devnull, "AWS_SHARED_CREDENTIALS_FILE": os.devnull,
            "AWS_ENDPOINT_URL": "http://127.0.0.1:1", "FSSPEC_CONFIG_DIR": os.devnull}


def listens(port: int) -> bool:
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0


@contextlib.contextmanager
def running(command: list[Any], folder: Path, is_ready: Callable[[], bool], stop: int = signal.SIGKILL,
            user: str | None = None) -> Iterator[None]:
    if os.environ.get("CDASK_TEST_NO_SERVERS"):
        raise RuntimeError("`make check` installs no server: give this test the marker `outside`")
    with open(folder / "log", "wb") as log:
        process = subprocess.Popen(command, stdout=log, stderr=log, cwd=folder, env=isolated(dict(os.environ)), user=user,
                                   preexec_fn=lambda: PRCTL(SET_PARENT_DEATH_SIGNAL, int(stop)))
    try:
        deadline = time.monotonic() + STARTS_WITHIN
        while not is_ready():
            if process.poll() is not None or time.monotonic() > deadline:
                raise RuntimeError(f"{command[0]} has not started:\n{(folder / 'log').read_text()[-3000:]}")
            time.sleep(0.1)
        yield
    finally:
        process.send_signal(stop)
        process.wait()


def s3_client(endpoint: str) -> Any:
    """botocore's, which shares no code with cdask's."""
    from botocore.config import Config
    from botocore.session import Session
    return Session().create_client("s3", "us-east-1", endpoint_url=endpoint, aws_access_key_id=KEY, aws_secret_access_key=SECRET,
                                   config=Config(retries={"max_attempts": 0}, proxies={}))


def takes_objects(port: int) -> bool:
    if not listens(port):
        return False
    client = s3_client(f"http://127.0.0.1:{port}")
    with contextlib.suppress(Exception):  # its parts start one after another
        for bucket in {"bucket", "public"} - {one["Name"] for one in client.list_buckets().get("Buckets", ())}:
            client.create_bucket(Bucket=bucket)
        # It drops an internal connection once after its start, and answers 500 to the uploads that share it just then.
        with ThreadPoolExecutor(4) as pool:
            list(pool.map(lambda i: client.put_object(Bucket="bucket", Key=f"ready-{i}", Body=b"." * 10_000), range(16)))
        return True
    return False


@contextlib.contextmanager
def s3_server() -> Iterator[int]:
    """Its port. It checks signatures by KEY and SECRET, and has the buckets "bucket" and "public", which anybody may read."""
    ports: set[int] = set()
    names = [f"{part}.port{kind}" for part in ("s3", "master", "volume", "filer") for kind in ("", ".grpc")]
    while len(ports) < len(names):
        ports.add(free_port())
    chosen = dict(zip(names, ports))
    users = [{"name": "test", "credentials": [{"accessKey": KEY, "secretKey": SECRET}], "actions": ["Admin"]},
             {"name": "anonymous", "actions": ["Read:public", "List:public"]}]
    with tempfile.TemporaryDirectory(prefix="s3-") as folder:
        Path(folder, "users.json").write_text(json.dumps({"identities": users}))
        command = [program("weed"), "server", f"-dir={folder}", "-ip=127.0.0.1", "-ip.bind=127.0.0.1", "-master.peers=none",
                   "-master.telemetry=false", "-volume.max=100", "-volume.minFreeSpace=0", "-master.volumeSizeLimitMB=1024",
                   "-s3",
                   "-s3.config=users.json", "-s3.port.iceberg=0", f"-s3.localSocket={folder}/s3",
                   f"-filer.localSocket={folder}/filer",
                   *(f"-{name}={port}" for name, port in chosen.items())]
        with running(command, Path(folder), lambda: takes_objects(chosen["s3.port"])):
            yield chosen["s3.port"]


@contextlib.contextmanager
def http_server(files: Path) -> Iterator[tuple[int, int, Path]]:
    """The ports of HTTP and HTTPS, and the certificate. Below /whole/ the same files come without ranges."""
    plain, secure = free_port(), free_port()
    with tempfile.TemporaryDirectory(prefix="http-") as name:
        folder = Path(name)
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-keyout",
                        "key.pem",
                        "-out", "cert.pem", "-subj", "/CN=test", "-addext", "subjectAltName=IP:127.0.0.1"], cwd=folder,
                       check=True,
                       capture_output=True)
        temporary = " ".join(f"{kind}_temp_path {folder};" for kind in ("client_body", "proxy", "fastcgi", "uwsgi", "scgi"))
        (folder / "nginx.conf").write_text(f"""
            daemon off; master_process off; pid {folder}/pid; error_log stderr; events {{}}
            http {{ access_log off; {temporary}
                server {{ listen 127.0.0.1:{plain}; listen 127.0.0.1:{secure} ssl; root {files};
                    ssl_certificate {folder}/cert.pem; ssl_certificate_key {folder}/key.pem;
                    location /whole/ {{ alias {files}/; max_ranges 0; }} }} }}""")
        with running([program("nginx"), "-e", "stderr", "-c", folder / "nginx.conf"], folder, lambda: listens(secure)):
            yield plain, secure, folder / "cert.pem"


@contextlib.contextmanager
def postgres_server() -> Iterator[str]:
    """The URL for SQLAlchemy. PostgreSQL refuses to run as root."""
    port, user = free_port(), "postgres" if os.geteuid() == 0 else None
    with tempfile.TemporaryDirectory(prefix="postgres-") as name:
        folder = Path(name)
        if user:
            shutil.chown(folder, user)
        subprocess.run([str(program("initdb")), "-D", "data", "-U", "test", "-A", "trust", "-E", "UTF8", "--no-locale",
                        "--no-sync"],
                       cwd=folder, user=user, check=True, capture_output=True)
        command = [program("postgres"), "-D", "data", "-h", "127.0.0.1", "-p", str(port), "-k", name, "-F"]
        probe = [str(program("pg_isready")), "-q", "-h", "127.0.0.1", "-p", str(port), "-U", "test", "-d", "postgres"]
        with running(command, folder, lambda: listens(port) and subprocess.run(probe).returncode == 0, signal.SIGQUIT, user):
            yield f"postgresql+psycopg://test@127.0.0.1:{port}/postgres"


@contextlib.contextmanager
def mariadb_server() -> Iterator[str]:
    """The URL for SQLAlchemy, of the database "test". It ignores the machine's option files."""
    port = free_port()
    with tempfile.TemporaryDirectory(prefix="mariadb-") as name:
        folder = Path(name)
        shared = ["--no-defaults", f"--datadir={folder}/data", f"--tmpdir={folder}", "--innodb-log-file-size=8M",
                  "--innodb-flush-log-at-trx-commit=0", "--skip-name-resolve"]
        subprocess.run([str(program("mariadb-install-db")), *shared, "--auth-root-authentication-method=normal",
                        "--skip-test-db"], check=True, capture_output=True)
        (folder / "init.sql").write_text("CREATE DATABASE test CHARACTER SET utf8mb4;\n")
        command = [program("mariadbd"), *shared, "--bind-address=127.0.0.1", f"--port={port}", f"--socket={folder}/socket",
                   f"--init-file={folder}/init.sql", *(["--user=root"] if os.geteuid() == 0 else [])]
        with running(command, folder, lambda: b"ready for connections" in (folder / "log").read_bytes()):
            # PyMySQL would load the machine's certificates for every connection.
            yield f"mysql+pymysql://root@127.0.0.1:{port}/test?ssl_disabled=true"
