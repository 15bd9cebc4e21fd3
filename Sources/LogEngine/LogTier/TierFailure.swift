package import LogEngine
package import ObjectStorage

/// Why work between a log and the object store failed.
package enum TierFailure: Error, Equatable, Sendable {
    case store(ObjectStoreError)
    case log(LogError)

    static func ofStore<Value>(
        _ body: () throws(ObjectStoreError) -> Value
    ) throws(TierFailure) -> Value {
        do throws(ObjectStoreError) { return try body() } catch { throw .store(error) }
    }

    static func ofLog<Value>(_ body: () throws(LogError) -> Value) throws(TierFailure) -> Value {
        do throws(LogError) { return try body() } catch { throw .log(error) }
    }

    /// The failure in words.
    package var reason: String {
        switch self {
        case .store(let error): error.reason
        case .log(let error): "\(error)"
        }
    }
}
