"""The manylinux wheel works where nothing else is installed. tools/wheel/test.sh runs this in its chroot."""
import contextlib
import http.server
import importlib.metadata
import os
import pathlib
import re
import shutil
import ssl
import subprocess
import sys
import threading
import urllib.request
from collections.abc import Iterator

import pandas as pd
import pytest

import cdask.dataframe as dd
from cdask.distributed import Client

HERE = pathlib.Path(__file__).parent
CSV = b"a,b\n1,2\n3,4\n"


def run(*command: object) -> str:
    done = subprocess.run(list(map(str, command)), check=False, text=True, timeout=120, stdout=subprocess.PIPE,
                          stderr=subprocess.STDOUT)
    return done.stdout if done.returncode == 0 else f"failed: {done.stdout}"


def test_the_machine_is_bare() -> None:
    """The other tests prove something only here."""
    assert os.confstr("CS_GNU_LIBC_VERSION") == "glibc 2.28"
    assert not shutil.which("cc") and not shutil.which("gcc") and not os.path.exists("/usr")


def test_bundled_libraries() -> None:
    """There is one TLS library and no elfutils, and each bundled library has its licence."""
    files = [str(file) for file in importlib.metadata.files("cdask") or []]
    assert not [file for file in files if re.search(r"lib(gnutls|nettle|dw|elf|krb5)\b", file)]
    for name in ["curl", "libmicrohttpd", "openssl", "libunwind", "zstd"]:
        assert any(f"/licenses/bundled/{name}/" in file for file in files), name
    assert "cdask/py.typed" in files


def test_readme_example(tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """The first example prints what pandas computes."""
    monkeypatch.chdir(tmp_path)
    assert not run("cdask", "demo-data", "--freq", "60s", "--end", "2015-01-30", "--quiet").startswith("failed")
    example = (HERE / "README.md").read_text().split("```python\n")[1].split("```")[0]
    df = pd.concat(pd.read_csv(file, parse_dates=["timestamp"]) for file in sorted(tmp_path.glob("data/stocks/GOOG/*.csv")))
    days = df.groupby(df.timestamp.dt.floor("1D"))
    assert run(sys.executable, "-c", example) == f"{days.high.max() - days.low.min()}\n"


@pytest.mark.parametrize("compression", ["snappy", "gzip", "zstd", "lz4"])
def test_parquet_codecs(tmp_path: pathlib.Path, compression: str) -> None:
    """The bundled codecs work beside pyarrow's."""
    df = pd.DataFrame({"x": range(1000)})
    dd.from_pandas(df, npartitions=1).to_parquet(tmp_path / "out", compression=compression, write_index=False)
    assert pd.read_parquet(tmp_path / "out").equals(df)
    assert dd.read_parquet(tmp_path / "out").x.sum().compute() == df.x.sum()


def test_cluster() -> None:
    """Worker processes run a shuffle and a Python function, and the dashboard answers."""
    df = pd.DataFrame({"key": [i * 7 % 100 for i in range(100)]})
    with Client(n_workers=2, threads_per_worker=1, dashboard_address="127.0.0.1:0") as client:
        assert dd.from_pandas(df, npartitions=4).sort_values("key").compute().equals(df.sort_values("key"))
        assert client.submit(os.getpid).result() != os.getpid()
        with urllib.request.urlopen(client.dashboard_link.replace("/status", "/health"), timeout=30) as answer:
            assert answer.read() == b"ok"


class OneFile(http.server.BaseHTTPRequestHandler):
    """Serves CSV at every path; below /bucket only for signed requests."""

    def do_GET(self) -> None:
        if self.path.startswith("/bucket") and not self.headers.get("Authorization", "").startswith("AWS4-HMAC-SHA256 "):
            return self.send_error(403)
        asked = re.fullmatch(r"bytes=(\d+)-(\d+)", self.headers.get("Range", ""))
        first = int(asked[1]) if asked else 0
        body = CSV[first:int(asked[2]) + 1] if asked else CSV
        self.send_response(206 if asked else 200)
        if asked:
            self.send_header("Content-Range", f"bytes {first}-{first + len(body) - 1}/{len(CSV)}")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        if self.command == "GET":
            self.wfile.write(body)

    do_HEAD = do_GET


@contextlib.contextmanager
def https_server() -> Iterator[str]:
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(HERE / "server.pem", HERE / "server.key")
    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), OneFile) as server:
        server.socket = context.wrap_socket(server.socket, server_side=True)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        yield f"https://127.0.0.1:{server.server_port}"
        server.shutdown()


@pytest.mark.parametrize("ca_file", ["/etc/ssl/certs/ca-certificates.crt", "/etc/pki/tls/certs/ca-bundle.crt"])
def test_urls_trust_the_machines_authorities(ca_file: str) -> None:
    """https:// and s3:// work without a libcurl on the machine, once it trusts the server, as Debian or as Red Hat would."""
    with https_server() as url:
        options = {"endpoint_url": url, "key": "test", "secret": "test"}
        programs = [f"import cdask.dataframe as dd; print(dd.read_csv({arguments}).b.sum().compute())"
                    for arguments in [f"'{url}/x.csv'", f"'s3://bucket/x.csv', storage_options={options}"]]
        assert "certificate authority" in run(sys.executable, "-c", programs[0])
        os.makedirs(os.path.dirname(ca_file), exist_ok=True)
        shutil.copy(HERE / "server.pem", ca_file)
        try:
            assert [run(sys.executable, "-c", program) for program in programs] == ["6\n", "6\n"]
        finally:
            os.remove(ca_file)
