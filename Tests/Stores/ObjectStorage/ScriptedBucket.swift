import CloudCredentials
import HttpClient
import Syscalls

@testable import HttpFixtures
@testable import ObjectStorage

/// A server that keeps one bucket in memory, as S3 does.
///
/// A test may let a request fail before or after it is carried out.
final class ScriptedBucket: Sendable {
    /// What happens to a request: nothing special, another reply, or its own reply is lost.
    enum Behavior {
        case served
        case refused(ScriptedServer.Reply?)
        case lost
    }

    private struct State {
        var objects: [String: [UInt8]] = [:]
        var uploads: [String: [Int: [UInt8]]] = [:]
    }

    let server: ScriptedServer
    private let state: Lock<State>

    var objects: [String: [UInt8]] { state.withLock { $0.objects } }
    var openUploads: Int { state.withLock { $0.uploads.count } }

    /// `behavior` is told the request and how many came before.
    init(
        _ behavior: @escaping @Sendable (ScriptedServer.Request, Int) -> Behavior = { _, _ in
            .served
        }
    )
        throws
    {
        let state = Lock(State())
        let count = Lock(0)
        self.state = state
        server = try ScriptedServer { request in
            let number = count.withLock { count in
                count += 1
                return count - 1
            }
            switch behavior(request, number) {
            case .refused(let reply): return reply
            case .served: return state.withLock { Self.serve(request, &$0) }
            case .lost:
                _ = state.withLock { Self.serve(request, &$0) }
                return nil
            }
        }
    }

    /// A store in this bucket, below the prefix `p`.
    func store(timeouts: HttpTimeouts = HttpTimeouts()) throws -> S3Store {
        let bucket = S3Bucket(name: "bkt", prefix: "p", endpoint: server.url)
        let keys = Credentials(accessKey: "key", secretKey: "secret")
        return S3Store(
            client: try S3Client(
                bucket, region: "us-east-1", http: try HttpClient(timeouts: timeouts),
                credentials: CredentialCache(.given(keys))))
    }

    private static func serve(
        _ request: ScriptedServer.Request, _ state: inout State
    ) -> ScriptedServer.Reply {
        let key = String(request.path.split(separator: "?")[0].dropFirst("/bkt/".count))
        let upload = request.query("uploadId")
        switch request.method {
        case "PUT":
            if let upload, let part = request.query("partNumber").flatMap({ Int($0) }) {
                guard state.uploads[upload] != nil else { return .error(404, "NoSuchUpload") }
                state.uploads[upload]?[part] = request.body
                return .text(200, "", "ETag: \"\(part)\"")
            }
            state.objects[key] = request.body
            return .text(200, "", "ETag: \"1\"")
        case "POST":
            guard let upload else {
                state.uploads["up&\(key)"] = [:]
                return .text(200, "<R><UploadId>up&amp;\(key)</UploadId></R>")
            }
            guard let parts = state.uploads.removeValue(forKey: upload) else {
                return .error(404, "NoSuchUpload")
            }
            state.objects[key] = parts.sorted { $0.key < $1.key }.reduce(into: []) {
                $0 += $1.value
            }
            return .text(
                200, "<CompleteMultipartUploadResult><ETag>1</ETag></CompleteMultipartUploadResult>"
            )
        case "DELETE":
            if let upload { state.uploads[upload] = nil } else { state.objects[key] = nil }
            return ScriptedServer.Reply(status: 204)
        case "HEAD":
            guard let object = state.objects[key] else { return .error(404, "") }
            return .text(200, "", "content-length: \(object.count)", "ETag: \"1\"")
        case "GET" where request.query("uploads") != nil:
            let uploads = state.uploads.keys.map {
                "<Upload><Key>\($0.dropFirst(3))</Key><UploadId>up&amp;\($0.dropFirst(3))</UploadId>"
                    + "<Initiated>2026-12-22T10:00:00.000Z</Initiated></Upload>"
            }
            return .text(
                200, "<ListMultipartUploadsResult>\(uploads.joined())</ListMultipartUploadsResult>")
        default:
            return key.isEmpty ? list(request, state.objects) : get(request, state.objects[key])
        }
    }

    private static func get(
        _ request: ScriptedServer.Request, _ object: [UInt8]?
    ) -> ScriptedServer.Reply {
        guard let object else { return .error(404, "NoSuchKey") }
        let range = request.headers["range"]?.dropFirst(6).split(separator: "-").compactMap {
            Int($0)
        }
        guard let range else { return ScriptedServer.Reply(body: object) }
        guard range[0] < object.count else { return .error(416, "InvalidRange") }
        let last = min(range[1], object.count - 1)
        return ScriptedServer.Reply(
            status: 206, headers: ["Content-Range: bytes \(range[0])-\(last)/\(object.count)"],
            body: Array(object[range[0]...last]))
    }

    private static func list(
        _ request: ScriptedServer.Request, _ objects: [String: [UInt8]]
    ) -> ScriptedServer.Reply {
        let prefix = request.query("prefix") ?? ""
        let after = request.query("start-after") ?? ""
        let keys = objects.keys.filter { $0.hasPrefix(prefix) && $0 > after }.sorted()
        let entries = keys.prefix(2).map { key in
            "<Contents><Key>\(key)</Key><LastModified>2026-12-22T10:00:00.000Z</LastModified>"
                + "<Size>\(objects[key]?.count ?? 0)</Size></Contents>"
        }
        return .text(
            200,
            "<ListBucketResult><IsTruncated>\(keys.count > 2)</IsTruncated>\(entries.joined())</ListBucketResult>"
        )
    }
}
