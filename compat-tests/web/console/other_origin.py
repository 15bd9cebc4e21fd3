"""A page on another port of the same host. The browser gives its requests the console's cookie, despite SameSite."""
import http.server
import threading

ATTEMPTS = """async url => {
    const post = {method: 'POST', body: '{"value":"forged"}'}, headers = {'Content-Type': 'application/json'};
    const all = [{}, {...post, headers}, {...post, mode: 'no-cors'}, {...post, mode: 'no-cors', body: new Blob([post.body])}];
    const text = options => fetch(url, {...options, credentials: 'include'}).then(answer => answer.text(), () => '');
    return (await Promise.all(all.map(text))).join('');
}"""


class OtherPage(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.wfile.write(b"HTTP/1.0 200 OK\r\nContent-Type: text/html\r\n\r\n<p>Another site")


def check_other_origin(site, tab):
    site.create("private", ["secret"])
    tab.open("topics", site.user)
    url = f"{site.url}/api/v1/topics/private/records"
    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), OtherPage) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        other = tab.context.new_page()
        other.goto(f"http://127.0.0.1:{server.server_port}/")
        server.shutdown()
    assert other.evaluate(ATTEMPTS, url) == ""
    with other.expect_console_message(lambda line: "frame-ancestors" in line.text):
        other.set_content(f'<iframe src="{site.url}/console/"></iframe>')
    # A call without a body has no content type that could be refused.
    other.set_content(f'<form method="post" action="{site.url}/api/v1/logout"><button>Go</button></form>')
    with other.expect_response("**/logout") as answer:
        other.click("button")
    assert answer.value.status == 403
    assert len(site.read("private")) == 1
    # The same requests work from the console's own origin.
    assert "secret" in tab.page.evaluate(ATTEMPTS, url) and len(site.read("private")) > 1
