import ClusterBroker
import Testing

@testable import HttpApi

@Suite struct ConsoleFilesTests {
    private func answer(_ path: String, method: String = "GET", tag: String = "") -> HttpAnswer {
        var request = RouteRequest()
        request.method = method
        request.path = path
        request.segments = path.split(separator: "/").dropFirst().map(String.init)
        request.headers = [("if-none-match", tag)]
        return ConsoleFiles.answer(request)
    }

    @Test func `only the files of the console are served`() {
        let paths = [
            "/console/", "/console/index.html", "/console", "/console/no.js",
            "/console/../console/index.html",
        ]
        #expect(paths.map { answer($0).status } == [200, 200, 302, 404, 404])
        #expect(answer("/console/", method: "POST").status == 405)
    }

    @Test func `a browser that has the file gets 304, also if a proxy has weakened the tag`() throws
    {
        let tag = try #require(answer("/console/").headers.first { $0.name == "ETag" }).value
        #expect(
            [tag, "W/" + tag, "\"old\""].map { answer("/console/", tag: $0).status } == [
                304, 304, 200,
            ])
    }
}
