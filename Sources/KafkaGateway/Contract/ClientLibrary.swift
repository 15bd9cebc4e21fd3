/// A client library whose habits the broker knows, by the software name in its ApiVersions (KIP-511).
enum ClientLibrary {
    /// Under its own name or that of a binding.
    case librdkafka
    case java
    case kafkaPython

    init?(software: String) {
        switch software {
        case "apache-kafka-java": self = .java
        case "kafka-python": self = .kafkaPython
        case _ where software.contains("rdkafka") || software.hasPrefix("confluent-kafka-"):
            self = .librdkafka
        default: return nil
        }
    }
}

extension ConnectionInfo {
    var isFromLibrdkafka: Bool { library == .librdkafka }

    /// Whether the client's library has this version, such as `[2, 10]`, or a later one.
    func hasLibraryVersion(atLeast version: [Int]) -> Bool {
        // A binding names its own version first, as in `1.3.0-librdkafka-2.10.0`.
        let words: [Substring] = clientSoftwareVersion.split(separator: "-")
        let own: Int = words.firstIndex { $0.hasSuffix("rdkafka") }.map { $0 + 1 } ?? 0
        let numbers: [Int] = (words.dropFirst(own).first ?? "").split(separator: ".").map {
            Int($0.drop { $0 == "v" }) ?? 0
        }
        return !numbers.lexicographicallyPrecedes(version)
    }
}
