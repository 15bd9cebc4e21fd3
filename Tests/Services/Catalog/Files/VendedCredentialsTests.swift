import Bytes
import ClusterBroker
import Syscalls
import Testing

@testable import Catalog
@testable import CloudCredentials
@testable import ObjectStorage

struct VendedCredentialsTests {
    @Test
    func `keys name their table for 60 to 70 minutes, and not after a restart or an ended login`() {
        let table = Uuid(high: 1, low: 2)
        let start = Timestamp(rawValue: 6_000_000)
        let keys = VendedCredentials()
        let (accessKey, secretKey, _) = keys.pair(for: table, RouteRequest(), at: start) { _ in true
        }
        let credentials = Credentials(accessKey: accessKey, secretKey: secretKey)
        var request = RouteRequest()
        request.path = "/b/t/a"
        request.headers = Signature(credentials: credentials, region: "r", service: "s3")
            .headers("GET", host: "h", path: request.path, query: [], payload: "p", at: start)
        func result(of keys: VendedCredentials, minutes: Int64) -> String {
            let now = Timestamp(rawValue: start.rawValue + minutes * 60_000)
            do throws(BucketError) {
                return try keys.table(for: request, at: now).id.description
            } catch {
                return error.code
            }
        }
        _ = keys.pair(for: .zero, RouteRequest(), at: start) { _ in true }
        #expect(result(of: keys, minutes: 69) == "\(table)")
        #expect(result(of: keys, minutes: 70) == "ExpiredToken")
        #expect(result(of: VendedCredentials(), minutes: 0) == "SignatureDoesNotMatch")
        _ = keys.pair(for: table, RouteRequest(), at: start) { _ in false }
        #expect(result(of: keys, minutes: 0) == "SignatureDoesNotMatch")
    }
}
