package import KafkaMessages
package import KafkaProtocol

/// RenewDelegationToken (key 39): extends the expiry time of a token (KIP-48).
package enum RenewDelegationToken: Api {
    package static let key = ApiKey.renewDelegationToken
    package static let versions: ClosedRange<Int16> = 1...2

    package static func isForController(_ request: RenewDelegationTokenRequest) -> Bool { true }

    package static func begin(
        _ request: RenewDelegationTokenRequest, frame: inout MutableRawSpan,
        in context: RequestContext
    ) -> Outcome {
        context.endToken(signedAs: request.hmac, after: request.renewPeriodMs, isRenewal: true) {
            error, end in
            RenewDelegationTokenResponse(errorCode: error.rawValue, expiryTimestampMs: end)
        }
    }
}
