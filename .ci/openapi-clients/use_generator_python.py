"""Calls every route through OpenAPI Generator's Python client, which validates each answer against its schema."""

import json
import sys
from collections.abc import Callable

import openapi_client as api
from routes import assert_all_called


def code_of_failure(call: Callable[[], object]) -> str:
    try:
        answer = call()
    except api.ApiException as failure:
        assert isinstance(failure.data, api.Problem), failure
        return failure.data.code
    raise AssertionError(f"Expected a failure, found {answer}")


url, token = sys.argv[1:]
client = api.ApiClient(api.Configuration(host=url, access_token=token, retries=0))
keys, cluster, node = api.KeysApi(client), api.ClusterApi(client), api.NodeApi(client)
prefix = "python/"
key = prefix + "a/../ü ?#%+"
value = {"items": [1, None], "paid": False}

body = api.PutBody(value=value, ttl="1h")
assert keys.put_key(key, body, if_none_match="*").key == key
assert code_of_failure(lambda: keys.put_key(key, body, if_none_match="*")) == "precondition_failed"
assert keys.get_key(key).value == value
assert json.loads(keys.get_key_without_preload_content(key, raw=True).read()) == value
assert [entry.key for entry in keys.list_keys(prefix=prefix).keys or []] == [key]
assert b'"version":' in keys.get_backup_page_without_preload_content(api.KnownVersions(), prefix=prefix).read()
with keys.list_keys_without_preload_content(prefix=prefix, watch=True, _headers={"Accept": "text/event-stream"}) as events:
    assert b"event: synced\n" in iter(events)
items = [api.BatchItem(key=prefix, value=1), api.BatchItem(op="get", key="absent")]
assert [result.status for result in keys.batch(items)] == [200, 404]
assert keys.patch_key(prefix, add=2).value == 3
assert cluster.explain_key(key).read.outcome == "value"
assert cluster.explain_key("absent").merged is None
assert keys.delete_key(key, take=True).value == value

assert cluster.get_owners(key).key == key
assert cluster.get_members().nodes[0].id == "node1"
assert cluster.get_cluster_status().nodes[0].state == "up"
assert cluster.join(api.JoinRequest(id="node1", address=url.removeprefix("http://"))).nodes
assert code_of_failure(lambda: cluster.leave(api.LeaveRequest(id="nobody"))) == "unknown_member"
assert cluster.confirm().nodes
layout = cluster.get_layout().present
assert layout and layout.members[0].id == "node1"
assert cluster.set_layout(api.SetLayoutRequest(n=1, dryRun=True)).fits
assert cluster.cancel_move().wanted is None
assert cluster.get_ring().shares["node1"] == 1
assert cluster.get_ranges().ranges
assert cluster.get_quotas().quotas == []
assert cluster.report_task(api.TaskReport(id=1, kind="backup", ended=True)).max_bytes_per_second is None

assert node.get_health().ready
assert node.get_liveness().status
assert node.get_readiness().ready
assert node.get_serving().serving
assert node.get_usable().serving
assert "kvorum_" in node.get_metrics()
paths = node.get_open_api()["paths"]
assert isinstance(paths, dict)
assert_all_called(paths, __file__)
