import ClusterBroker
import HttpListener
import Security
import Testing

@Suite struct RouteTableTests {
    private let table = RouteTable(
        [
            HttpRoute("GET", "/probe", isOpen: true) { HttpAnswer(200, "\($0.principal)") },
            HttpRoute("GET", "/notes/newest") { _ in HttpAnswer(200, "newest") },
            HttpRoute("GET", "/notes/{name}") { HttpAnswer(200, "\($0.parameters[0])") },
            HttpRoute("PUT", "/notes/{name}", maxBodyBytes: 4) { request in
                HttpAnswer(200, "\(request.principal) \(request.body.count)")
            },
            HttpRoute("POST", "/probe") { HttpAnswer(200, "\($0.body.count)") },
        ], .small(), login: { $0.isEmpty ? nil : Principal(name: $0) })

    private func ask(
        _ method: String, _ path: String, as user: String = "ann", body: [String] = []
    ) -> String {
        let exchange = table.send(method, path, headers: [("Authorization", user)], body: body)
        guard let answer = exchange.answer() else { return "no answer" }
        return "\(answer.status) \(String(decoding: answer.body.dropLast(), as: UTF8.self))"
    }

    @Test func `the first row that fits answers, and one for GET also answers HEAD`() {
        #expect(ask("GET", "/notes/newest") == "200 newest")
        #expect(ask("HEAD", "/notes/old") == "200 old")
        #expect(ask("PUT", "/notes/newest") == "200 User:ann 0")
    }

    @Test(arguments: [
        ("a%2Fb", "a/b"), ("%c3%A4", "ä"), ("%2525", "%25"), ("100%", "100%"), ("%4", "%4"),
        ("%+1%zz", "%+1%zz"), ("%ff", "\u{FFFD}"),
    ])
    func `percent signs are decoded once, within a segment`(sent: String, name: String) {
        #expect(ask("GET", "/notes/\(sent)") == "200 \(name)")
    }

    @Test(arguments: ["", "/", "/notes", "/notes/", "/notes/a/b", "//probe", "/probe/", "probe"])
    func `a path without a row is not found`(path: String) {
        #expect(ask("GET", path) == "404 not found; try /probe, /notes/newest or /notes/{name}")
    }

    @Test func `a method without a row is told which ones there are`() {
        #expect(ask("POST", "/notes/a") == "405 only GET, HEAD and PUT are supported")
        #expect(ask("DELETE", "/other") == "405 only GET, HEAD, PUT and POST are supported")
    }

    @Test func `only an open row answers without a login`() {
        #expect(ask("GET", "/probe", as: "") == "200 User:ANONYMOUS")
        #expect(ask("GET", "/probe") == "200 User:ANONYMOUS")
        #expect(ask("DELETE", "/probe", as: "").hasPrefix("405"))
        for (method, path) in [("POST", "/probe"), ("GET", "/notes/a"), ("DELETE", "/other")] {
            #expect(ask(method, path, as: "").hasPrefix("401"), "\(method) \(path)")
        }
    }

    @Test func `a body is kept up to the limit of its row, and dropped by a row without one`() {
        #expect(ask("PUT", "/notes/a", body: ["ab", "cd"]) == "200 User:ann 4")
        #expect(
            ask("PUT", "/notes/a", body: ["ab", "cde", "f"]) == "413 the body has more than 4 bytes"
        )
        #expect(ask("POST", "/probe", body: ["abcdef"]) == "200 0")
    }
}
