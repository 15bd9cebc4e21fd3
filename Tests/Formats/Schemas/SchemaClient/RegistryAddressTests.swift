import Encoding
import Testing

@testable import SchemaClient

struct RegistryAddressTests {
    private static let lists: [(String, [String]?)] = [
        ("a:1, HTTPS://b:443/v7/,", ["http://a:1", "https://b/v7"]),
        ("http://[::1]:8081", ["http://[::1]:8081"]),
        ("http://u:1,@/,%41%@a,https://b", ["u:1,@/,A% http://a", "https://b"]),
        ("http://a,http://u@b,c", ["http://a", "u: http://b", "http://c"]),
        ("", nil), ("a,b:port", nil), ("file:///a", nil), ("http://a?b", nil), ("http://a b", nil),
    ]

    @Test(arguments: lists)
    func `a URL is kept apart from its login`(text: String, expected: [String]?) {
        let found = RegistryAddress.list(text)?.map { address -> String in
            guard let header = address.authorization else { return address.url }
            let login = Base64.bytes(header.dropFirst("Basic ".count)) ?? []
            return "\(String(decoding: login, as: UTF8.self)) \(address.url)"
        }
        #expect(found == expected)
    }
}
