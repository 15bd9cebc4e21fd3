import Configuration
import Security
import Testing

@testable import Server

struct AdminAuthenticatorTests {
    private func login(users: String?) throws -> AdminAuthenticator {
        var sources = SettingSources()
        sources.flags = users.map { [.init("--override", "strom.admin.users", $0)] } ?? []
        return AdminAuthenticator(try Startup(sources))
    }

    @Test func `a user of the listener is not Kafka's user of that name`() throws {
        let login = try login(users: "admin:with:colon")
        let header = BasicCredentials(user: "admin", password: "with:colon").header
        #expect(login.principal(header) == Principal(type: "AdminListener", name: "admin"))
        #expect(login.principal("") == nil)
        #expect(login.principal(BasicCredentials(user: "admin", password: "with").header) == nil)
    }

    @Test func `without users everybody is anonymous, whatever name is sent`() throws {
        let header = BasicCredentials(user: "admin", password: "any").header
        #expect(try login(users: nil).principal(header) == .anonymous)
    }
}
