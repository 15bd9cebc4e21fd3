import Administration
import Commands
import Configuration
import Encoding
import KafkaClient
import OAuth
import Security
import Syscalls

/// A broker's requests and bytes in the object store, from its metrics: Kafka's protocol has no place for them.
struct TierTraffic {
    private static let figures: [(column: String, key: String, metric: String)] = [
        ("STORED", "storedBytes", "stored_bytes"), ("LAG", "lagBytes", "lag_bytes"),
        ("UPLOADED", "uploadedBytes", "uploaded_bytes_total"),
        ("DOWNLOADED", "downloadedBytes", "downloaded_bytes_total"),
        ("REQUESTS", "requests", "requests_total"), ("ERRORS", "errors", "errors_total"),
    ]
    private static let prefix = "strom_tier_"

    private let broker: String
    /// The sum of each metric, by its name without the prefix.
    private var sums: [String: Int64] = [:]

    /// Asks the admin listener at `HOST:PORT` or at a URL.
    init(of broker: String, _ properties: ClientProperties) throws(Failure) {
        self.broker = broker
        let scheme = try properties.security().tls == nil ? "http" : "https"
        let url = broker.contains("/") ? broker : "\(scheme)://\(broker)/metrics"
        guard let address = ResourceAddress(url), address.scheme != .file else {
            throw Failure(
                "--metrics: \(broker) is not HOST:PORT or a URL", exitCode: ExitStatus.usage)
        }
        let page = try Self.page(at: address, named: url, properties)
        for line in page.split(separator: 10) where line.starts(with: Self.prefix.utf8) {
            let text = String(decoding: line.dropFirst(Self.prefix.count), as: UTF8.self)
            let value = text.split(separator: " ").last.flatMap { Int64($0) }
            sums[String(text.prefix { $0 != "{" && $0 != " " }), default: 0] += value ?? 0
        }
        guard !sums.isEmpty else { throw Failure("\(url) has no metrics of tiered storage") }
    }

    private static func page(
        at address: ResourceAddress, named url: String, _ properties: ClientProperties
    ) throws(Failure) -> [UInt8] {
        let tls: TLSConfiguration
        do throws(SettingError) {
            tls = try properties.tlsConfiguration()
        } catch {
            throw Failure(error.message)
        }
        // Basic sends the password as it is, which SCRAM with the same properties never does.
        let login = address.isPrivate ? try properties.authorization() : nil
        do throws(WebError) {
            return try WebClient.get(
                address, largest: 256 << 20, tls: tls, authorization: login)
        } catch {
            throw Failure(
                "cannot read \(url): \(error.reason.prefix { !$0.isNewline })",
                advice: address.isPrivate
                    ? "--command-config FILE has the authority (ssl.truststore.location) and the credentials (sasl.username, sasl.password)."
                    : "A password is sent only over HTTPS, or to this machine.")
        }
    }

    static func lines(_ brokers: [TierTraffic]) -> [String] {
        var table = Table(["BROKER"] + figures.map(\.column))
        for traffic in brokers {
            let cells = figures.map { figure in
                let value = traffic.sums[figure.metric, default: 0]
                return figure.key.hasSuffix("Bytes") ? ByteCount.text(value) : "\(value)"
            }
            table.add([traffic.broker] + cells)
        }
        return table.lines
    }

    var json: JSON {
        .object(
            [("broker", .string(broker))]
                + Self.figures.map { ($0.key, JSON(sums[$0.metric, default: 0])) })
    }
}
