/// The addresses that begin with the same bits, such as `10.0.0.0/8`; a single address is the smallest network.
///
/// IPv4-mapped addresses count as version 4, as those of accepted connections do. So `::ffff:10.0.0.0/104` is
/// `10.0.0.0/8`, and no network has addresses of both versions. The interface of a link-local address does not count.
package struct IPNetwork: Hashable, Sendable {
    private let isVersion6: Bool
    /// The first address, moved to the highest bits for version 4.
    private let bits: UInt128
    /// How many of those bits its addresses share.
    private let length: Int

    /// The length of `::ffff:0:0/96`.
    private static let mappedLength: Int = 96

    /// The network of one address.
    package init(_ address: IPAddress) { self.init(address, length: address.bitCount) }

    /// Reads an address, or one with the length of a prefix (RFC 4632), whose further bits do not count.
    package init?(_ text: String) {
        let parts: [Substring] = text.split(separator: "/", omittingEmptySubsequences: false)
        guard parts.count <= 2, let address = IPAddress(String(parts[0])) else { return nil }
        let digits: Substring = parts.count == 2 ? parts[1] : "\(address.bitCount)"
        guard digits.utf8.allSatisfy({ 0x30...0x39 ~= $0 }), let length = Int(digits),
            length <= address.bitCount
        else { return nil }
        self.init(address, length: length)
    }

    private init(_ address: IPAddress, length: Int) {
        let all: UInt128 = UInt128(address.high) << 64 | UInt128(address.low)
        let isMapped: Bool = address.isMapped && length >= Self.mappedLength
        let isVersion6: Bool = address.isVersion6 && !isMapped
        self.init(
            isVersion6: isVersion6, bits: isVersion6 ? all : all << Self.mappedLength,
            length: isMapped ? length - Self.mappedLength : length)
    }

    private init(isVersion6: Bool, bits: UInt128, length: Int) {
        self.isVersion6 = isVersion6
        self.bits = bits & ~(UInt128.max >> length)
        self.length = length
    }

    /// The network of twice the size that it is a half of; nil if it has all addresses of its version.
    package var wider: IPNetwork? {
        length == 0 ? nil : IPNetwork(isVersion6: isVersion6, bits: bits, length: length - 1)
    }

    /// Whether it has every address of another network.
    package func contains(_ other: IPNetwork) -> Bool {
        length <= other.length
            && self == IPNetwork(isVersion6: other.isVersion6, bits: other.bits, length: length)
    }
}

extension IPAddress {
    /// Whether it is written as `::ffff:a.b.c.d`.
    package var isMapped: Bool { isVersion6 && high == 0 && low >> 32 == 0xffff }

    /// Whether it is in `fe80::/10`, where the address of a connection also names an interface.
    package var isLinkLocal: Bool { high >> 54 == 0x3fa }

    fileprivate var bitCount: Int { isVersion6 ? 128 : 32 }
}
