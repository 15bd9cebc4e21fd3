import Configuration
import Testing

@Suite struct ClientRouteTests {
    @Test(arguments: [
        ("app,diskless_az=a", "app"), ("app|diskless_az=a", "app"), ("app, diskless_az=a", "app"),
        ("diskless_az=a, app", "app"), ("diskless_az=a", ""), ("x,diskless_az=a,y=1", "x,y=1"),
    ])
    func `a zone is found behind each separator, and is no part of the name`(
        id: String, name: String
    ) {
        #expect(ClientRoute(of: id).zone == "a")
        #expect(ClientRoute(of: id).name == name)
    }

    @Test(arguments: ["", "app,", "a=b, c ", "mydiskless_az=a", "app,diskless_az"])
    func `any other id stays as it is`(id: String) {
        #expect(ClientRoute(of: id).zone == nil)
        #expect(ClientRoute(of: id).name == id)
    }

    @Test(arguments: [
        ("eu-1-b-0", "eu-1-b", "app-0"), ("eu-1-offsets", "eu-1", "app-offsets"),
        ("eu-1-b", "eu-1-b", "app"), ("eu-12", "eu-12", "app"),
    ])
    func `what a framework has appended belongs to the name`(
        text: String, zone: String, name: String
    ) {
        let route = ClientRoute(of: "app,diskless_az=\(text)") { ["eu-1", "eu-1-b"] }
        #expect(route.zone == zone)
        #expect(route.name == name)
    }

    @Test(arguments: [("4", 4), ("4-producer", 4), ("0", 1), ("many", 1), ("1000", 8)])
    func `lanes have bounds`(text: String, lanes: Int) {
        #expect(ClientRoute(of: "app,diskless_lanes=\(text)").lanes == lanes)
    }
}
