/// What the error codes of Amazon's services mean.
package enum AmazonErrors {
    /// Errors with a status of 4xx that are not the request's fault.
    private static let retriableCodes: Set<String> = [
        "RequestTimeout", "RequestTimeoutException", "BadDigest", "XAmzContentSHA256Mismatch",
        "IncompleteBody", "OperationAborted", "PriorRequestNotComplete", "CrcMismatch",
        "SlowDown", "RequestLimitExceeded", "BandwidthLimitExceeded", "LimitExceededException",
    ]

    /// Whether the code says that the same request may succeed later.
    package static func isRetriable(_ code: String) -> Bool {
        retriableCodes.contains(code) || code.contains("Throttl")
            || code.hasPrefix("TooManyRequests")
    }
}
