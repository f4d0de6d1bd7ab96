"""Stands in for a node with bugs, to show that the k6 scripts notice them. Prints its URL, and runs until it is killed.

    python3 .ci/faulty_node.py HOST:PORT

It forwards requests to the real node at that address, but answers every PUT with 500. The first add to a key under /own/ is applied,
and then reported as unknown.
"""

import json
import sys
import threading
from contextlib import closing
from http.client import HTTPConnection
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

add_was_lost = threading.Event()


class FaultyNode(BaseHTTPRequestHandler):
    def serve(self) -> None:
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        if self.command == "PUT":
            self.fail(500, "internal")
            return
        with closing(HTTPConnection(sys.argv[1], timeout=30)) as node:
            node.request(self.command, self.path, body or None, dict(self.headers))
            response = node.getresponse()
            answer = response.read()
        if self.command == "PATCH" and "%2Fown%2F" in self.path and not add_was_lost.is_set():
            add_was_lost.set()
            self.fail(504, "outcome_unknown", repeatable=False)
        else:
            self.respond(response.status, response.getheaders(), answer)

    do_GET = do_PUT = do_PATCH = do_POST = do_DELETE = serve

    def fail(self, status: int, code: str, **members: bool) -> None:
        problem = {"type": f"urn:kvorum:problem:{code}", "code": code, "detail": "A planted fault", **members}
        self.respond(status, [("Content-Type", "application/problem+json")], json.dumps(problem).encode())

    def respond(self, status: int, headers: list[tuple[str, str]], body: bytes) -> None:
        self.send_response_only(status)
        for name, value in headers:
            # The end of the connection ends the body.
            if name.lower() != "transfer-encoding":
                self.send_header(name, value)
        self.end_headers()
        self.wfile.write(body)


with ThreadingHTTPServer(("127.0.0.1", 0), FaultyNode) as server:
    print(f"http://127.0.0.1:{server.server_port}", flush=True)
    server.serve_forever()
