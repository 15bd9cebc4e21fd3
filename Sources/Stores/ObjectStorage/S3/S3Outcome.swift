import CloudCredentials
import HttpClient
import Syscalls
import Telemetry

/// What a reply of S3 means for the request.
enum S3Outcome: Equatable {
    case done
    /// The same request may succeed later; the server may have asked for a pause in seconds.
    case retry(String, pause: Int64?)
    /// The request was signed for another region.
    case wrongRegion(String)
    /// This machine's clock differs from the server's, which shows this time.
    case clockSkew(Timestamp)
    /// The credentials have expired, or somebody has replaced them.
    case expiredCredentials(String)
    /// The bucket takes uploads only with their MD5, as one with Object Lock does.
    case needsMD5(String)
    case failed(ObjectStoreError)

    /// Reads a reply to a request that was signed at `time` for `region`.
    init(
        _ reply: HttpReply, expecting expected: S3Expectation, signedAt time: Timestamp,
        region: String
    ) {
        // A server may fail after it has sent the status 200. The body then has an error, or lacks what was asked for.
        let isLateError = reply.status < 300
        guard !isLateError || !expected.isWhole(reply) else {
            self = .done
            return
        }
        let error = isLateError ? XmlText(Array(reply.body.prefix(8192))) : XmlText(reply.errorBody)
        guard !isLateError || error.root == "Error" else {
            self = expected.outcome(onIncomplete: reply)
            return
        }
        let code = error["Code"] ?? ""
        let problem = Self.describe(reply.status, code, error["Message"])
        if let other = Self.region(in: reply, error), other != region {
            self = .wrongRegion(other)
        } else if reply.status == 403, let clock = Timestamp(httpDate: reply.header("date") ?? ""),
            abs(clock.rawValue - time.rawValue) > Self.maxSkewMs
        {
            self = .clockSkew(clock)
        } else if reply.status == 401 || Self.expiredCredentials.contains(code) {
            self = .expiredCredentials(problem)
        } else if code == "MissingContentMD5"
            || code == "InvalidRequest" && problem.contains("Content-MD5")
        {
            self = .needsMD5(problem)
        } else if isLateError || Self.mayPass(reply.status, code) {
            self = .retry(problem, pause: reply.header("retry-after").flatMap { Int64($0) })
        } else {
            self = .failed(Self.failure(reply.status, code, problem))
        }
    }

    /// The clock difference above which a 403 counts as clock skew; S3 tolerates 15 minutes, some servers less.
    private static let maxSkewMs: Int64 = 4 * 60_000

    private static let expiredCredentials: Set = [
        "ExpiredToken", "ExpiredTokenException", "InvalidToken", "TokenRefreshRequired",
        "InvalidAccessKeyId",
    ]

    private static func mayPass(_ status: Int, _ code: String) -> Bool {
        status == 408 || status == 425 || status == 429 || (status >= 500 && status != 501)
            || AmazonErrors.isRetriable(code)
    }

    /// The region of the bucket, if the server refuses the request because of it.
    private static func region(in reply: HttpReply, _ error: XmlText) -> String? {
        guard [301, 302, 307, 400, 403].contains(reply.status) else { return nil }
        let region = reply.header("x-amz-bucket-region") ?? error["Region"] ?? ""
        let isPlain = region.utf8.allSatisfy {
            UInt8(ascii: "a")...UInt8(ascii: "z") ~= $0
                || UInt8(ascii: "0")...UInt8(ascii: "9") ~= $0
                || $0 == UInt8(ascii: "-")
        }
        return 1...40 ~= region.utf8.count && isPlain ? region : nil
    }

    private static func failure(
        _ status: Int, _ code: String, _ problem: String
    ) -> ObjectStoreError {
        switch status {
        case 404 where code == "NoSuchUpload": .unavailable(problem)
        // A 404 that mentions KMS is no lost object: some servers send it when the encryption key is missing.
        case 404 where code != "NoSuchBucket" && !code.lowercased().contains("kms"): .notFound
        case 416: .damaged(problem)
        default: .refused(problem)
        }
    }

    private static func describe(_ status: Int, _ code: String, _ message: String?) -> String {
        let words = [code, message ?? ""].filter { !$0.isEmpty }.joined(separator: ": ")
        return "the server answers \(status)" + (words.isEmpty ? "" : " \(words)")
    }
}

extension HttpReply {
    /// Whether it says that the bucket is in another region, which it need not name.
    var isFromOtherRegion: Bool {
        [301, 302, 307].contains(status)
            || XmlText(errorBody)["Code"] == "IllegalLocationConstraintException"
    }
}
