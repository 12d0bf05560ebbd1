"""Files on a real HTTP server, and on servers that do less than they should."""
# ruff: noqa: F811
import numpy as np
import pandas as pd
import pytest
import servers
from fault_proxy import proxy_for
from storage_fixtures import isolated  # noqa: F401

import cdask.dataframe as dd

pytestmark = pytest.mark.skipif(not servers.program("nginx"), reason="needs nginx")
ROWS = pd.DataFrame({"n": np.arange(60_000), "x": np.arange(60_000) / 8, "s": "a word or two"})


@pytest.fixture(scope="module")
def site(tmp_path_factory, isolated):
    files = tmp_path_factory.mktemp("site")
    (files / "k=7").mkdir()
    ROWS.to_csv(files / "a é.csv", index=False)
    ROWS.to_parquet(files / "k=7/a.parquet", row_group_size=20_000)
    (files / "empty.csv").touch()
    with servers.http_server(files) as (plain, secure, certificate):
        yield plain, f"https://127.0.0.1:{secure}", certificate, files


def check_files(base, query="", **options):
    for df in (dd.read_csv(f"{base}/a é.csv{query}", blocksize="600kB", storage_options=options),
               dd.read_parquet(f"{base}/k=7/a.parquet{query}", storage_options=options).query("k == 7").drop(columns="k")):
        pd.testing.assert_frame_equal(df.compute().reset_index(drop=True), ROWS)


def test_files(site):
    base = f"http://127.0.0.1:{site[0]}"
    check_files(base, "?signature=a/b=c*")
    assert "hush" not in dd.read_csv(f"{base}/a%20é.csv?signature=hush").explain()
    with pytest.raises(FileNotFoundError, match=r"b.csv\?signature=\*\*\*.*404"):
        dd.read_csv(f"{base}/b.csv?signature=hush")
    with pytest.raises(pd.errors.EmptyDataError):
        dd.read_csv(f"{base}/empty.csv")
    with pytest.raises(NotImplementedError, match="HTTP only reads"):
        dd.from_pandas(ROWS[:1], npartitions=1).to_csv(f"{base}/new.csv", single_file=True)


def test_no_ranges_and_no_length(site):
    with proxy_for(site[0]) as proxy:
        check_files(f"{proxy.url}/whole")
        assert len(proxy.requests) <= 6
        proxy.fault = lambda request: request.send_without_length()
        check_files(proxy.url)


def test_certificates(site):
    with pytest.raises(OSError, match="a é.csv: .*certificate.*option verify"):
        dd.read_csv(f"{site[1]}/a é.csv")
    check_files(site[1], verify=site[2])
    check_files(site[1], ssl=False)


def test_headers_stay_with_their_host(site):
    with proxy_for(site[0]) as first, proxy_for(site[0]) as second:
        first.fault = lambda request: request.answer(302, {"Location": second.url + request.path})
        check_files(first.url.replace("//", "//ann:secret@"), headers={"X-Api-Key": "hush"})
        assert all({"X-Api-Key", "Authorization"} <= set(headers) for *_, headers in first.requests)
        assert second.requests and not any({"X-Api-Key", "Authorization"} & set(headers) for *_, headers in second.requests)
        for location, message in (("/again", "more than 10 redirects"), (f"file://{site[3]}/empty.csv", "another protocol")):
            first.fault = lambda request, location=location: request.answer(302, {"Location": location})
            with pytest.raises(OSError, match=message):
                dd.read_csv(f"{first.url}/a.csv")


def test_file_replaced_while_it_is_read(site):
    ROWS.to_parquet(site[3] / "b.parquet")
    df = dd.read_parquet(f"http://127.0.0.1:{site[0]}/b.parquet")
    pd.concat([ROWS, ROWS]).to_parquet(site[3] / "b.parquet")
    with pytest.raises(OSError, match="has changed"):
        df.compute()
