"""Calls every route through the client of openapi-python-client."""

import io
import sys
from typing import TypeVar

from kvorum_client import AuthenticatedClient, models
from kvorum_client.api.cluster import (
    cancel_move,
    confirm,
    explain_key,
    get_cluster_status,
    get_layout,
    get_members,
    get_owners,
    get_quotas,
    get_ranges,
    get_ring,
    join,
    leave,
    report_task,
    set_layout,
)
from kvorum_client.api.keys import batch, delete_key, get_backup_page, get_key, list_keys, patch_key, put_key
from kvorum_client.api.node import get_health, get_liveness, get_metrics, get_open_api, get_readiness, get_serving, get_usable
from kvorum_client.types import File
from routes import assert_all_called

T = TypeVar("T")


def typed(kind: type[T], answer: object) -> T:
    """Where an answer does not fit its schema, this client silently hands out a dict."""
    assert isinstance(answer, kind), answer
    return answer


url, token = sys.argv[1:]
kv = AuthenticatedClient(url, token, raise_on_unexpected_status=True)
prefix = "openapi-python-client/"
key = prefix + "a/../ü ?#%+"
value = {"items": [1, None], "paid": False}

body = models.PutBody(value=value, ttl="1h")
assert typed(models.WriteResult, put_key.sync(key, client=kv, body=body, if_none_match="*")).key == key
assert typed(models.Problem, put_key.sync(key, client=kv, body=body, if_none_match="*")).code == "precondition_failed"
assert typed(models.ReadResult, get_key.sync(key, client=kv)).value == value
assert typed(list, typed(models.ListPage, list_keys.sync(client=kv, prefix=prefix)).keys)[0].key == key
# The generator leaves out responses of lines, so the client must accept a status that it does not know.
page = get_backup_page.sync_detailed(client=AuthenticatedClient(url, token), body=models.KnownVersions(), prefix=prefix)
assert b'"version":' in page.content
put_key.sync(prefix, client=kv, body=File(io.BytesIO(b"\xff\0")))
assert typed(models.ReadResult, get_key.sync(prefix, client=kv)).value_base_64 == "/wA="
items = [models.BatchItem(key=prefix, value=1), models.BatchItem(op=models.BatchItemOp.GET, key="absent")]
assert [result.status for result in typed(list, batch.sync(client=kv, body=items))] == [200, 404]
assert typed(models.WriteResult, patch_key.sync(prefix, client=kv, add=2)).value == 3
assert typed(models.ExplainedRecord, typed(models.Explanation, explain_key.sync(key, client=kv)).merged).sibling_count == 1
assert typed(models.WriteResult, delete_key.sync(key, client=kv, take=True)).value == value

assert typed(models.Owners, get_owners.sync(key, client=kv)).key == key
assert typed(models.Members, get_members.sync(client=kv)).nodes[0].id == "node1"
assert typed(models.ClusterStatus, get_cluster_status.sync(client=kv)).nodes[0].additional_keys == []
assert typed(models.Members, join.sync(client=kv, body=models.JoinBody("node1", url.removeprefix("http://")))).nodes
assert typed(models.Problem, leave.sync(client=kv, body=models.LeaveBody("nobody"))).code == "unknown_member"
assert typed(models.Members, confirm.sync(client=kv)).nodes
assert typed(models.LayoutType0, typed(models.ClusterLayout, get_layout.sync(client=kv)).present).members[0].id == "node1"
assert typed(models.MovePlan, set_layout.sync(client=kv, body=models.SetLayoutBody(n=1, dry_run=True))).fits
assert typed(models.ClusterLayout, cancel_move.sync(client=kv)).wanted is None
assert typed(models.Ring, get_ring.sync(client=kv)).shares["node1"] == 1
assert typed(models.Ranges, get_ranges.sync(client=kv)).ranges
assert typed(models.Quotas, get_quotas.sync(client=kv)).quotas == []
assert typed(models.TaskLimit, report_task.sync(client=kv, body=models.TaskReport(1, "backup", ended=True))).max_bytes_per_second is None

assert typed(models.Health, get_health.sync(client=kv)).ready
assert typed(models.Probe, get_liveness.sync(client=kv)).status
assert typed(models.Probe, get_readiness.sync(client=kv)).ready
assert typed(models.Probe, get_serving.sync(client=kv)).serving
assert typed(models.Probe, get_usable.sync(client=kv)).serving
assert "kvorum_" in typed(str, get_metrics.sync(client=kv))
assert_all_called(typed(models.GetOpenApiResponse200, get_open_api.sync(client=kv))["paths"], __file__)
