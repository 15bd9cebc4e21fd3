import Syscalls
import Testing

@Suite struct IPNetworkTests {
    @Test(arguments: [
        ("10.0.0.0/8", "10.0.0.0", true), ("10.0.0.0/8", "10.255.255.255", true),
        ("10.0.0.0/8", "11.0.0.0", false), ("10.1.2.3/31", "10.1.2.2", true),
        ("10.0.0.1/32", "10.0.0.2", false), ("0.0.0.0/0", "255.0.0.1", true),
        ("0.0.0.0/0", "::1", false), ("::/0", "10.0.0.1", false), ("::/0", "2001:db8::1", true),
        ("2001:db8::/32", "2001:db9::", false), ("2001:db8::/65", "2001:db8::7fff:0:0:1", true),
        ("2001:db8::/65", "2001:db8::8000:0:0:1", false), ("10.0.0.0/8", "::ffff:10.0.0.1", true),
        ("::ffff:10.0.0.0/104", "10.9.9.9", true), ("::ffff:10.0.0.0/104", "11.0.0.1", false),
        ("::ffff:10.0.0.1", "10.0.0.1", true), ("10.0.0.0/8", "10.0.0.0/16", true),
        ("10.0.0.0/16", "10.0.0.0/8", false),
    ])
    func `a network has the addresses that begin as it does`(
        outer: String, inner: String, isInside: Bool
    ) throws {
        let network = try #require(IPNetwork(outer))
        #expect(network.contains(try #require(IPNetwork(inner))) == isInside)
    }

    @Test(arguments: [
        "", "/", "/8", "10.0.0.0/", "10.0.0.0/33", "::/129", "10.0.0.0/-0", "10.0.0.0/+8", "10/8",
        "10.0.0.0/8/8", "example.org/8", "10.0.0.0/255.0.0.0", "10.0.0.*",
    ])
    func `other text is no network`(text: String) { #expect(IPNetwork(text) == nil) }

    @Test func `the interface of an address does not count`() {
        let address = IPAddress(version6: 0xfe80 << 48, 1, scope: 2)
        #expect(IPNetwork(address) == IPNetwork("fe80::1"))
    }
}
