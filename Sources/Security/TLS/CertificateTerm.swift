import COpenSSL
package import Syscalls

/// For which time a certificate is valid.
package struct CertificateTerm: Sendable {
    /// In seconds since 1970.
    private let start: Int64
    /// In seconds since 1970.
    package let end: Int64
    /// Whether it is that of an authority, and not the server's or the client's own.
    package let isOfAuthority: Bool

    private static let warningSeconds: Int64 = 14 * 86_400

    /// Whether it should have been renewed: it has less than 14 days left, and less than a quarter of its life.
    ///
    /// Tools renew a certificate when a third is left, so one that lives for a day is not always due.
    package func isDue(at time: Timestamp) -> Bool {
        end - time.rawValue / 1000 <= min(Self.warningSeconds, (end - start) / 4)
    }

    /// Finds the one that ends first, of the first certificate in a PEM text and its authorities there.
    init?(shortestIn text: String) {
        let term: tls_term = unsafe tls_shortest_term(text, text.utf8.count)
        guard term.end != 0 else { return nil }
        (start, end, isOfAuthority) = (term.start, term.end, term.is_of_authority != 0)
    }
}
