import Encoding
package import Syscalls

/// For which time a certificate is valid, and who has issued it (RFC 5280, section 4.1).
package struct CertificateTerm: Sendable {
    private let subject: [UInt8]
    private let issuer: [UInt8]
    /// In seconds since 1970.
    private let start: Int64
    /// In seconds since 1970.
    package let end: Int64
    /// Whether it is that of an authority, and not the server's or the client's own.
    package private(set) var isOfAuthority: Bool = false

    private static let warningSeconds: Int64 = 14 * 86_400

    /// Whether it should have been renewed: it has less than 14 days left, and less than a quarter of its life.
    ///
    /// Tools renew a certificate when a third is left, so one that lives for a day is not always due.
    package func isDue(at time: Timestamp) -> Bool {
        end - time.rawValue / 1000 <= min(Self.warningSeconds, (end - start) / 4)
    }

    /// The one that ends first, of the first certificate in `chain` and its authorities; both texts are PEM.
    static func shortest(of chain: String, trusting trusted: String) -> CertificateTerm? {
        let terms: [CertificateTerm] = PEMText.blocks(chain + trusted).compactMap(Self.init)
        guard var current = terms.first else { return nil }
        var shortest: CertificateTerm = current
        // Authorities may have signed each other, so the steps are counted.
        for _ in terms where current.issuer != current.subject {
            let issuers: [CertificateTerm] = terms.filter { $0.subject == current.issuer }
            guard let latest = issuers.max(by: { $0.end < $1.end }) else { break }
            current = latest
            current.isOfAuthority = true
            if current.end < shortest.end { shortest = current }
        }
        return shortest
    }

    private init?(_ block: String) {
        let text: String = block.split(whereSeparator: \.isNewline).dropFirst()
            .prefix { !$0.hasPrefix("-") }.joined()
        guard let bytes = Base64.bytes(text), let whole = Self.elements(of: bytes[...]).first,
            let signed = Self.elements(of: whole).first
        else { return nil }
        // The version comes first if there is one; then the serial number, the algorithm and the issuer.
        let fields: [ArraySlice<UInt8>] = Array(
            Self.elements(of: signed).dropFirst(signed.first == 0xA0 ? 1 : 0))
        guard fields.count >= 5 else { return nil }
        let times: [Int64] = Self.elements(of: fields[3]).compactMap(Self.seconds)
        guard times.count == 2 else { return nil }
        issuer = Array(fields[2])
        subject = Array(fields[4])
        start = times[0]
        end = times[1]
    }

    /// The contents of the DER elements that follow each other in these bytes.
    private static func elements(of bytes: ArraySlice<UInt8>) -> [ArraySlice<UInt8>] {
        var found: [ArraySlice<UInt8>] = []
        var rest: ArraySlice<UInt8> = bytes
        while rest.popFirst() != nil, let first = rest.popFirst(), first <= 0x84 {
            let digits: Int = first < 0x80 ? 0 : Int(first - 0x80)
            let size: Int =
                first < 0x80 ? Int(first) : rest.prefix(digits).reduce(0) { $0 << 8 | Int($1) }
            found.append(rest.dropFirst(digits).prefix(size))
            rest = rest.dropFirst(digits + size)
        }
        return found
    }

    /// Reads `YYMMDDHHMMSSZ`, whose years run from 1950 to 2049, or the same with four digits for the year.
    private static func seconds(_ bytes: ArraySlice<UInt8>) -> Int64? {
        let century: String = bytes.count > 13 ? "" : bytes.first ?? 0 < 0x35 ? "20" : "19"
        var text: Substring = (century + String(decoding: bytes, as: UTF8.self))[...]
        return Timestamp.take("%Y%m%d%H%M%S", from: &text).map { $0.rawValue / 1000 }
    }
}
