import Security
import Testing

@testable import MirrorCommands

struct MirroredProtectionsTests {
    @Test func `ACLs that deny are created before any that allows, in requests of a limited size`()
    {
        let acls = (0..<2500).map { number in
            Acl(
                ResourcePattern(.topic, "t\(number)"), principal: Acl.everybody,
                host: Acl.everywhere, .read, number % 1000 == 999 ? .deny : .allow)
        }
        let requests = MirroredProtections.requests(creating: acls)
        #expect(requests.map(\.count) == [2, 1000, 1000, 498])
        #expect(requests[0].allSatisfy { $0.permission == .deny })
        #expect(Set(requests.joined()) == Set(acls))
    }
}
