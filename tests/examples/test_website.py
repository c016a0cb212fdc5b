"""A site with Django, gunicorn and nginx: its form sends a task, and a browser shows the result."""

from __future__ import annotations

import re

import pytest

from tests.support.checkout import CLONE
from tests.support.example import Deployed, Example
from tests.support.wait import wait_until

INSTALL = "apt-get install -qy --no-install-recommends nginx-light chromium"
BROWSER = (
    "chromium --no-sandbox --headless --disable-gpu --disable-background-networking"
    " --disable-component-update --disable-sync --user-data-dir=$(mktemp -d) --dump-dom"
)
# Sends the form as a browser does, and prints the address of the answer.
SEND = """\
import http.cookiejar, re, urllib.parse, urllib.request
opener = urllib.request.build_opener(urllib.request.HTTPCookieProcessor(http.cookiejar.CookieJar()))
form = opener.open("http://localhost/", timeout=20).read().decode()
token = re.search('name="csrfmiddlewaretoken" value="([^"]+)"', form)[1]
given = urllib.parse.urlencode({"csrfmiddlewaretoken": token, "below": "1000"}).encode()
print(opener.open("http://localhost/", given, timeout=20).url)
"""


def page(example: Example, url: str) -> str:
    command = [
        "python3",
        "-c",
        "import sys, urllib.request as web; print(web.urlopen(sys.argv[1]).read())",
        url,
    ]
    return example.host.run(command).out


@pytest.mark.hosts
@pytest.mark.steps
@pytest.mark.long
class TestWebsite(Deployed):
    name = "website"

    def test_a_browser_shows_the_result_of_a_task_behind_nginx(self, example: Example) -> None:
        example.host.expect(r"files: ~ /(etc/pam\.d|var/lib/pam)/")  # by a package that Chromium needs
        example.host.run(INSTALL, seconds=600)
        example.host.run("rm /etc/nginx/sites-enabled/default")
        example.host.run(f"cp {CLONE}/examples/website/nginx.conf /etc/nginx/conf.d/website.conf")
        example.host.run(["systemctl", "restart", "nginx"])
        answer = example.host.run(["python3", "-c", SEND]).out.strip()
        assert re.fullmatch(r"http://localhost/answers/[0-9a-f-]{36}", answer)
        wait_until(lambda: "There are" in page(example, answer), 30, "the worker has counted")
        assert "There are 168 primes." in example.host.run(f"{BROWSER} {answer}", seconds=120).out
