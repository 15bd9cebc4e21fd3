/// Why the broker closes a connection; the raw values are the log's field `reason`, and the label of a metric.
package enum ConnectionEnd: String, Sendable, CaseIterable {
    case unsupportedVersion = "unsupported-version"
    case unsupportedRequest = "unsupported-request"
    case malformed
    case requestSize = "request-size"
    case responseSize = "response-size"
    case refusedRecords = "refused-records"
    case handshake
    case tlsSettings = "tls-settings"
    case unauthenticated
    case login
    case sessionExpired = "session-expired"
    case limit
    case replaced
    case idle
    case memory
    case deletedFiles = "deleted-files"
    case descriptors
    case file
    case disk
    case cutOff = "cut-off"
    case noAnswer = "no-answer"
    case relay
    case rescaling
    case notServing = "not-serving"
    case stop
    case fault

    /// The reason as a sentence for people.
    var explanation: String {
        switch self {
        case .unsupportedVersion:
            "its client uses a version of a request that this broker does not answer"
        case .unsupportedRequest: "its client sent a request that this listener does not answer"
        case .malformed: "a request is malformed, or has too many elements"
        case .requestSize: "a request is too large, or its size is negative"
        case .responseSize: "a response would need more memory than strom.memory.bytes allows"
        case .refusedRecords: "records were refused, and a producer with acks=0 gets no response"
        case .handshake: "the TLS handshake failed"
        case .tlsSettings: "the settings of TLS have changed"
        case .unauthenticated: "a client sent a request without authentication"
        case .login: "its login has failed"
        case .sessionExpired: "its client has not logged in again in time"
        case .limit: "the broker cannot take it"
        case .replaced: "a connection from another address replaced it"
        case .idle: "it was idle for longer than connections.max.idle.ms"
        case .memory: "other connections needed its memory"
        case .deletedFiles: "its unread replies keep deleted files on the disk"
        case .descriptors: "its unread replies keep files open, and descriptors are short"
        case .file: "a log segment was shorter than expected"
        case .disk: "a disk has refused records, or blocks the event loop"
        case .cutOff: "this node cannot follow the cluster's metadata"
        case .noAnswer: "another node has not answered a forwarded request"
        case .relay: "the broker to which it was relayed has ended it, or cannot be reached"
        case .rescaling: "its client must learn of the new partitions of a rescaling"
        case .notServing: "this node does not serve clients at the moment"
        case .stop: "the broker is stopping"
        case .fault: "a fault of `strom fault add` has hit"
        }
    }

    /// Whether it happens to healthy clients of a healthy cluster.
    var isRoutine: Bool {
        [.idle, .tlsSettings, .rescaling, .notServing, .stop, .fault].contains(self)
    }
}
