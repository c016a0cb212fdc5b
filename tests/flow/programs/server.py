"""Serves its folder at ADDRESS and PORT, and on SIGTERM ends after the answer that it has begun.

gunicorn does the same. `python -m http.server` ends at once, and can cut an answer behind its headers.
"""

import signal
import sys
from http.server import HTTPServer, SimpleHTTPRequestHandler

ended = []
signal.signal(signal.SIGTERM, lambda *_: ended.append(True))
with HTTPServer((sys.argv[1], int(sys.argv[2])), SimpleHTTPRequestHandler) as server:
    server.timeout = 0.1
    while not ended:
        server.handle_request()
