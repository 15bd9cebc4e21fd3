import Configuration
import Security
import Testing

@testable import Server

struct AdminLoginTests {
    private func login(users: String?) throws -> AdminLogin {
        var sources = SettingSources()
        sources.flags = users.map { [.init("--override", "strom.admin.users", $0)] } ?? []
        return AdminLogin(try Startup(sources))
    }

    @Test func `a user of the listener is not Kafka's user of that name`() throws {
        let login = try login(users: "admin:with:colon")
        let header = BasicLogin(user: "admin", password: "with:colon").header
        #expect(login.principal(header) == Principal(type: "AdminListener", name: "admin"))
        #expect(login.principal("") == nil)
        #expect(login.principal(BasicLogin(user: "admin", password: "with").header) == nil)
    }

    @Test func `without users everybody is anonymous, whatever name is sent`() throws {
        let header = BasicLogin(user: "admin", password: "any").header
        #expect(try login(users: nil).principal(header) == .anonymous)
    }
}
