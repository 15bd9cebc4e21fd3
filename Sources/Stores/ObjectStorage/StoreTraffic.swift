import HttpClient

/// What has been asked of an object store since it was opened.
package struct StoreTraffic: Equatable, Sendable {
    /// Requests with an answer that is final.
    package internal(set) var requests = 0
    /// Attempts that failed or were refused; an object that does not exist is no error.
    package internal(set) var errors = 0
    package internal(set) var bytesUploaded = 0
    package internal(set) var bytesDownloaded = 0
    /// Whether a list has had its keys out of order, so that one of several pages may leave objects out.
    package internal(set) var hasUnsortedLists: Bool = false

    /// Counts a call of a store that makes no requests.
    mutating func count(uploaded: Int = 0, downloaded: Int = 0) {
        requests += 1
        bytesUploaded += uploaded
        bytesDownloaded += downloaded
    }

    mutating func count(_ request: S3Client.Request, _ reply: HttpReply) {
        requests += 1
        bytesUploaded += reply.status < 300 ? request.body.count : 0
        bytesDownloaded += reply.body.count
    }
}
