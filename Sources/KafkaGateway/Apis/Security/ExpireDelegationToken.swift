package import KafkaMessages
package import KafkaProtocol

/// ExpireDelegationToken (key 40): ends a token earlier, or at once (KIP-48).
package enum ExpireDelegationToken: Api {
    package static let key = ApiKey.expireDelegationToken
    package static let versions: ClosedRange<Int16> = 1...2

    package static func isForController(_ request: ExpireDelegationTokenRequest) -> Bool { true }

    package static func begin(
        _ request: ExpireDelegationTokenRequest, frame: inout MutableRawSpan,
        in context: RequestContext
    ) -> Outcome {
        context.endToken(
            signedAs: request.hmac, after: request.expiryTimePeriodMs, isRenewal: false
        ) { error, end in
            ExpireDelegationTokenResponse(errorCode: error.rawValue, expiryTimestampMs: end)
        }
    }
}
