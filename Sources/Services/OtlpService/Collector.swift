import Bytes
package import Configuration
import HttpClient
import KafkaProtocol
import Protobuf
import ServiceToolkit
import Syscalls
import TLS
import Telemetry

/// The endpoint of OTLP over HTTP; the calling thread waits for its answers.
package final class Collector {
    /// Why a request was not accepted.
    typealias Failure = ServiceError<Rejection>

    /// The details of a ``Failure``.
    struct Rejection {
        /// The reason has nothing of the response's body, which may repeat a secret header.
        let reason: String
        /// The HTTP status; nil without a response.
        var status: Int?
        var retryAfterMs: Int64 = 0

        /// Whether a request with other metrics might be accepted.
        var isOfContent: Bool { status.map([400, 413, 422, 500].contains) ?? false }
    }

    /// The approximate size of a request; collectors refuse requests of several MiB.
    static let requestByteCount: Int = 512 << 10

    private let settings: OtlpConfiguration
    private let headers: [(name: String, value: String)]
    private var client: HttpClient?

    init(_ settings: OtlpConfiguration, version: String) {
        self.settings = settings
        var headers = settings.headers
        headers["user-agent"] = headers["user-agent"] ?? "strom/\(version)"
        headers["content-type"] = "application/x-protobuf"
        headers["content-encoding"] = settings.usesGzip ? "gzip" : nil
        self.headers = headers.map { (name: $0.key, value: $0.value) }
    }

    /// The collector's name for the log, without path and query, which may contain a token.
    var name: String { "\(settings.endpoint.scheme.rawValue)://\(settings.endpoint.authority)" }

    /// Says which library or certificate is missing or unused; it asks no server.
    package static func problem(with settings: OtlpConfiguration) -> String? {
        do throws(Failure) {
            _ = try makeClient(settings)
            return unusedCertificates(in: settings)
        } catch {
            return error.cause.reason
        }
    }

    /// Warns of certificates without https, because whoever names one expects the headers to be encrypted.
    static func unusedCertificates(in settings: OtlpConfiguration) -> String? {
        guard settings.endpoint.scheme != .https, settings.tls != TLSConfiguration() else {
            return nil
        }
        return "the certificates for OTLP have no effect, because its endpoint is not https"
    }

    /// Sends an ExportMetricsServiceRequest, and returns how many of its points the collector has left out.
    func send(_ body: [UInt8]) throws(Failure) -> Int {
        let host = settings.endpoint.host
        let request = HttpRequest(
            method: "POST", url: settings.endpoint.url, headers: headers,
            body: settings.usesGzip ? Self.gzip(body) : body,
            ignoresProxy: host == "localhost" || IPAddress(host)?.isLoopback == true)
        // After a failure the certificates are read again: their files may have been replaced.
        let used = if let kept = client.take() { kept } else { try Self.makeClient(settings) }
        let reply: HttpReply
        do throws(HttpFailure) {
            reply = try used.perform(request)
        } catch {
            // Only the body of a success can be too large.
            if error == .tooLarge { return 0 }
            throw Failure(reason: error.reason + portAdvice)
        }
        if reply.status != 401, reply.status != 403 { client = used }
        guard reply.status >= 300 else { return Self.rejectedPoints(in: reply.body) }
        let seconds: Int64 = Self.seconds(ofRetryAfter: reply.header("retry-after") ?? "")
        throw Failure(
            reason: "it answered with the status \(reply.status)\(portAdvice)",
            status: reply.status,
            retryAfterMs: min(max(seconds, 0), 300) * 1000)
    }

    /// The header has a number of seconds or a date (RFC 9110, section 10.2.3).
    private static func seconds(ofRetryAfter text: String) -> Int64 {
        guard let date = Timestamp(httpDate: text) else { return Int64(text) ?? 0 }
        return (date.rawValue - Timestamp.now().rawValue + 999) / 1000
    }

    private var portAdvice: String {
        settings.endpoint.port == 4317
            ? "; port 4317 is usually for gRPC, and Strom needs that for HTTP, 4318" : ""
    }

    private static func makeClient(_ settings: OtlpConfiguration) throws(Failure) -> HttpClient {
        var trust = HttpClient.Trust.system
        if settings.endpoint.scheme == .https, settings.tls != TLSConfiguration() {
            do throws(TLSError) {
                trust = .context(try TLSContext(settings.tls, for: .client))
            } catch {
                throw Failure(reason: error.sentence)
            }
        }
        var timeouts = HttpTimeouts()
        timeouts.connectMilliseconds = settings.timeoutMs
        timeouts.minMilliseconds = settings.timeoutMs
        timeouts.stallSeconds = 0
        timeouts.growsWithSize = false
        do throws(HttpFailure) {
            return try HttpClient(trust: trust, timeouts: timeouts)
        } catch {
            throw Failure(reason: error.reason)
        }
    }

    private static func gzip(_ body: [UInt8]) -> [UInt8] {
        var buffer = ByteBuffer()
        unsafe Compression(.gzip, level: 1).compress(body.span.bytes, into: &buffer)
        return buffer.copiedBytes
    }

    /// Reads `partial_success.rejected_data_points`.
    private static func rejectedPoints(in body: [UInt8]) -> Int {
        var response = WireReader(body, body.indices)
        guard let partial = try? response.next(), partial.number == 1 else { return 0 }
        var fields = WireReader(body, partial.content)
        guard let count = try? fields.next(), count.number == 1 else { return 0 }
        return Int(Int32(clamping: count.bits))
    }
}

extension Collector.Failure {
    /// OTLP lets a request be sent again if there was no response, or one with these statuses.
    fileprivate init(reason: String, status: Int? = nil, retryAfterMs: Int64 = 0) {
        self.init(
            Collector.Rejection(reason: reason, status: status, retryAfterMs: retryAfterMs),
            isRetriable: status.map([429, 502, 503, 504].contains) ?? true)
    }
}

extension ByteBuffer {
    var copiedBytes: [UInt8] {
        let all = bytes
        return unsafe all.withUnsafeBytes { unsafe Array($0) }
    }
}
