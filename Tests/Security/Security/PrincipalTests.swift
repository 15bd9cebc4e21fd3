import Testing

@testable import Security

@Suite struct PrincipalTests {
    @Test func `a principal is read as it is written`() {
        let principal = Principal("User:CN=a,OU=b:c")
        #expect(principal == Principal(name: "CN=a,OU=b:c"))
        #expect(principal?.description == "User:CN=a,OU=b:c")
        #expect(Principal("alice") == nil)
        #expect(Principal(":alice") == nil)
    }
}
