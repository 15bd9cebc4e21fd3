/// A client library whose habits the broker knows, by the software name and version in its ApiVersions (KIP-511).
enum ClientLibrary {
    /// Under its own name, or that of a binding or an application.
    case librdkafka
    case java
    case kafkaPython

    /// It embeds librdkafka, and sends only its own name and version.
    fileprivate static let clickHouse: String = "ClickHouse"

    init?(software: String, version: String) {
        switch software {
        case "apache-kafka-java": self = .java
        case "kafka-python": self = .kafkaPython
        case Self.clickHouse: self = .librdkafka
        case _ where software.hasPrefix("confluent-kafka-"): self = .librdkafka
        case _ where software.contains("rdkafka") || version.contains("rdkafka"):
            self = .librdkafka
        default: return nil
        }
    }
}

extension ConnectionInfo {
    var isFromLibrdkafka: Bool { library == .librdkafka }

    /// Whether the client's library is known to have this version, such as `[2, 10]`, or a later one.
    func hasLibraryVersion(atLeast version: [Int]) -> Bool {
        guard clientSoftwareName != ClientLibrary.clickHouse else { return false }
        // The layers above librdkafka come first, as in Karafka's `v2.5.1-rdkafka-ruby-v0.22.2-librdkafka-v2.11.1`.
        let words: [Substring] = clientSoftwareVersion.split(separator: "-")
        let own: Int = words.lastIndex { $0.hasSuffix("rdkafka") }.map { $0 + 1 } ?? 0
        let numbers: [Int] = (words.dropFirst(own).first ?? "").split(separator: ".").map {
            Int($0.drop { $0 == "v" }) ?? 0
        }
        return !numbers.lexicographicallyPrecedes(version)
    }
}
