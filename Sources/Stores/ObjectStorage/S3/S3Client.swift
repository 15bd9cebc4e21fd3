import Bytes
import COpenSSL
import CloudCredentials
import Configuration
import Encoding
import HttpClient
import Syscalls

/// Sends signed requests to a bucket, and retries them where that helps.
///
/// `S3Outcome` classifies each response. A transient failure is retried with backoff, within the
/// store's `RetryBudget`. Some failures have a remedy: another region, a clock offset, new credentials
/// or an MD5 header. The client applies it, remembers it for later requests, and retries at once.
/// An attempt that hangs is repeated at once too (``EarlyTimeouts``).
final class S3Client: Sendable {
    let bucket: S3Bucket
    let credentials: CredentialCache
    let http: HttpClient
    private let state: Lock<State>

    /// The state that requests share, including the corrections from earlier responses.
    private struct State {
        var region: String
        /// Whether the bucket has been asked for its region.
        var knowsRegion: Bool = false
        /// How many milliseconds the server's clock is ahead of ours.
        var clockOffsetMs: Int64 = 0
        /// Whether uploads need the header `Content-MD5`, which costs as much time again as their signature.
        var needsMD5 = false
        var budget = RetryBudget()
        var timeouts: EarlyTimeouts = EarlyTimeouts()
        var traffic = StoreTraffic()
    }

    /// A request for the bucket, or for an object in it.
    struct Request {
        var method: String
        /// Without the prefix of the store; nil for the bucket.
        var key: String?
        var query: [(name: String, value: String)] = []
        var headers: [(name: String, value: String)] = []
        var body: [UInt8] = []
        var room = 64 << 10
        var expected = S3Expectation.status
        /// See `HttpRequest.isLengthy`.
        var isLengthy: Bool = false

        /// The bytes that it is known to move.
        var byteCount: Int {
            if case .bytes(let range) = expected { range.count } else { body.count }
        }
    }

    init(
        _ bucket: S3Bucket, region: String, http: HttpClient, credentials: CredentialCache
    ) throws(SettingError) {
        self.bucket = bucket
        self.http = http
        self.credentials = credentials
        state = Lock(State(region: region))
        var problem: UnsafePointer<CChar>? = nil
        guard unsafe tls_load(&problem) == 0 else { return }
        let reason: String = unsafe problem.map { unsafe String(cString: $0) } ?? ""
        throw .conflict(["strom.tier"], "strom.tier: a bucket cannot be used: \(reason)")
    }

    /// The region for which requests are signed.
    var region: String {
        state.withLock { $0.region }
    }

    /// What has been asked of the server so far.
    var traffic: StoreTraffic {
        state.withLock { $0.traffic }
    }

    /// Returns the reply of a request that succeeded.
    ///
    /// Earlier attempts may have been carried out too.
    func send(_ request: Request) throws(ObjectStoreError) -> HttpReply {
        var payload: String?
        var attempts = Attempts()
        var corrections = 0
        while true {
            let triedRegion: String = region
            let (outcome, reply) = try attemptUntilAnswered(request, &payload)
            var problem = ""
            var pause = Int64?.none
            switch outcome {
            case .done:
                state.withLock { state in
                    state.budget.earn(after: attempts)
                    state.traffic.count(request, reply)
                }
                return reply
            case .failed(let error):
                state.withLock { state in
                    state.traffic.count(request, reply)
                    if !error.isLoss { state.traffic.errors += 1 }
                }
                if request.key != nil || request.method != "HEAD", reply.isFromOtherRegion {
                    try learnRegion(by: Request(method: "HEAD"))
                    if region != triedRegion { continue }
                }
                throw error
            case .retry(let text, let seconds):
                problem = text
                pause = seconds
            case .wrongRegion(let region):
                corrections += 1
                problem = "the bucket is in the region \(region)"
                state.withLock { $0.region = region }
            case .clockSkew(let time):
                corrections += 1
                problem = "the clocks of this machine and the server differ"
                let clockOffsetMs = time.rawValue - Timestamp.now().rawValue
                state.withLock { $0.clockOffsetMs = clockOffsetMs }
            case .expiredCredentials(let text):
                corrections += 1
                problem = text
                credentials.forget()
            case .needsMD5(let text):
                corrections += 1
                problem = text
                state.withLock { $0.needsMD5 = true }
            }
            state.withLock { $0.traffic.errors += 1 }
            // A corrected request is retried at once, but at most three times.
            if case .retry = outcome {
                try backOff(&attempts, problem, pause)
            } else if corrections > 3 {
                throw .refused(problem)
            }
        }
    }

    /// Sends a request only for the region that its answer may name, unless that has been done.
    ///
    /// Amazon names the region even to those who may not ask, so a refusal is an answer too.
    func learnRegion(by request: Request) throws(ObjectStoreError) {
        guard !state.withLock({ $0.knowsRegion }) else { return }
        do throws(ObjectStoreError) {
            _ = try send(request)
        } catch {
            if case .unavailable = error { throw error }
        }
        state.withLock { $0.knowsRegion = true }
    }

    /// Notes that a call to the token service has succeeded, whose retries come from the same budget.
    func noteSuccess(after attempts: Attempts) {
        state.withLock { $0.budget.earn(after: attempts) }
    }

    /// Notes that the server has listed keys out of order.
    func noteUnsortedList() { state.withLock { $0.traffic.hasUnsortedLists = true } }

    /// Makes an attempt, and repeats it if it takes unusually long.
    private func attemptUntilAnswered(
        _ request: Request, _ payload: inout String?
    ) throws(ObjectStoreError) -> (S3Outcome, HttpReply) {
        let byteCount: Int = request.byteCount
        // A POST cannot be repeated without harm, or takes as long as its objects need.
        guard request.method != "POST" else { return try attempt(request, &payload, nil) }
        var count: Int = 0
        while true {
            let limitMs: Int? = state.withLock { [count] in
                $0.timeouts.limitMs(for: byteCount, afterTimeouts: count)
            }
            let began: Instant = .now()
            let (outcome, reply) = try attempt(request, &payload, limitMs)
            let elapsedMs: Int64 = Instant.now().milliseconds(since: began)
            guard reply.status == 0 else {
                state.withLock { $0.timeouts.note(elapsedMs, for: byteCount) }
                return (outcome, reply)
            }
            guard let limitMs, elapsedMs + 1 >= limitMs else { return (outcome, reply) }
            count += 1
        }
    }

    private func attempt(
        _ request: Request, _ payload: inout String?, _ limitMs: Int?
    ) throws(ObjectStoreError) -> (S3Outcome, HttpReply) {
        let none = HttpReply(status: 0, head: "")
        let (region, clockOffsetMs) = state.withLock { ($0.region, $0.clockOffsetMs) }
        let time = Timestamp(rawValue: Timestamp.now().rawValue + clockOffsetMs)
        do throws(ObjectStoreError) {
            let reply = try exchange(request, &payload, region, time, limitMs)
            let outcome = S3Outcome(
                reply, expecting: request.expected, signedAt: time, region: region)
            return (outcome, reply)
        } catch .unavailable(let problem) {
            return (.retry(problem, pause: nil), none)
        } catch {
            state.withLock { $0.traffic.errors += 1 }
            throw error
        }
    }

    /// `payload` keeps the hash of the body for the next attempt.
    private func exchange(
        _ request: Request, _ payload: inout String?, _ region: String, _ time: Timestamp,
        _ limitMs: Int?
    ) throws(ObjectStoreError) -> HttpReply {
        let (scheme, host, base) = bucket.address(in: region)
        let key = request.key.map { "/" + encodedPath(bucket.prefix + $0) }
        let path = base + (key ?? (base.isEmpty ? "/" : ""))
        let query = request.query.encoded
        var headers = request.headers
        if request.method == "PUT", state.withLock({ $0.needsMD5 }), let md5 = md5(request.body) {
            headers.append((name: "content-md5", value: Base64.text(md5)))
        }
        let keys: Credentials = try currentKeys()
        if let token = keys.accessToken {
            headers.append((name: "authorization", value: "Bearer \(token)"))
            if request.method == "PUT" {
                headers.append((name: "x-goog-hash", value: Self.checksum(request.body)))
            }
        } else {
            let hash: String = if let payload { payload } else { try hash(request.body) }
            payload = hash
            headers = Signature(credentials: keys, region: region, service: "s3").headers(
                request.method, host: host, path: path, query: request.query, others: headers,
                payload: hash, at: time)
        }
        // Not signed, because some proxies change it.
        if case .bytes(let range) = request.expected {
            headers.append(
                (name: "range", value: "bytes=\(range.lowerBound)-\(range.upperBound - 1)"))
        }
        var signed: HttpRequest = HttpRequest(
            method: request.method,
            url: "\(scheme)://\(host)\(path)\(query.isEmpty ? "" : "?\(query)")",
            headers: headers, body: request.body, room: request.room)
        signed.maxMilliseconds = limitMs
        signed.isLengthy = request.isLengthy
        do throws(CloudError) {
            return try http.exchange(signed)
        } catch {
            throw ObjectStoreError(error)
        }
    }

    /// The keys for a request; it may ask a server for them.
    func currentKeys() throws(ObjectStoreError) -> Credentials {
        do throws(CloudError) {
            return try credentials.current()
        } catch {
            throw ObjectStoreError(error)
        }
    }

    /// Waits before the next attempt, or gives up.
    func backOff(
        _ attempts: inout Attempts, _ problem: String, _ requested: Int64?
    ) throws(ObjectStoreError) {
        var random = SystemRandomNumberGenerator()
        guard let pause = attempts.pause(requested: requested, random: &random),
            state.withLock({ $0.budget.spend() })
        else { throw .unavailable(problem) }
        Thread.sleep(milliseconds: Int(pause))
    }

    /// The hash of a body, which the server compares with what it receives.
    ///
    /// OpenSSL has the processor's instructions for it, and takes a tenth of the time of `HashFunction`.
    private func hash(_ body: [UInt8]) throws(ObjectStoreError) -> String {
        var hash = [UInt8](repeating: 0, count: 32)
        guard unsafe tls_sha256(body, body.count, &hash) != 0 else {
            throw .refused("the settings of OpenSSL forbid SHA-256")
        }
        return hash.hexadecimal
    }

    /// Nil if OpenSSL has no MD5.
    func md5(_ body: [UInt8]) -> [UInt8]? {
        var hash = [UInt8](repeating: 0, count: 16)
        guard unsafe tls_md5(body, body.count, &hash) != 0 else { return nil }
        return hash
    }

    /// What Google compares with the body that it receives.
    private static func checksum(_ body: [UInt8]) -> String {
        let sum = CRC32C.checksum(unsafe body.span.bytes)
        return "crc32c=" + Base64.text([24, 16, 8, 0].map { UInt8(truncatingIfNeeded: sum >> $0) })
    }
}
