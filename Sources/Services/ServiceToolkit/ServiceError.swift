/// An error of a service, which is either transient or permanent.
///
/// Each service chooses its own `Cause`: a sentence for the log, or the response that a client gets.
package struct ServiceError<Cause: Sendable>: Error {
    package var cause: Cause
    /// Whether the error may end by itself, as a change of leaders does, so that another attempt makes sense.
    package let isRetriable: Bool

    package init(_ cause: Cause, isRetriable: Bool) {
        self.cause = cause
        self.isRetriable = isRetriable
    }

    /// Creates an error that may end by itself.
    package static func transient(_ cause: Cause) -> Self { Self(cause, isRetriable: true) }

    /// Creates an error that lasts until somebody repairs a disk, a store or a setting.
    package static func permanent(_ cause: Cause) -> Self { Self(cause, isRetriable: false) }
}

/// Ends a task whose service has stopped, or whose broker is gone.
///
/// Only the ``ServiceRunner`` catches it. The `defer` blocks and deinitializers on its way must not use the broker.
package struct ServiceStopped: Error {
    package init() {}
}
