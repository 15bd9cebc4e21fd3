import ClusterMetadata
import Syscalls

/// The compiled value of `strom.topic.name.pattern`.
///
/// It is safe to send because it never changes, and RE2 lets several threads match with one expression.
final class NamePattern: @unchecked Sendable {
    let text: String
    private let expression: RegularExpression?

    init(_ text: String) {
        self.text = text
        expression = text.isEmpty ? nil : RegularExpression(text)
    }

    /// An empty pattern allows every name.
    func allows(_ name: String) -> Bool { text.isEmpty || expression?.matches(name) == true }
}

extension Controller {
    /// Returns the pattern of a policy, and compiles it only if it is not the one of the last call.
    func namePattern(of policy: TopicPolicy) -> NamePattern {
        let (last, text): (NamePattern, String) = (lastNamePattern.withLock { $0 }, policy.pattern)
        guard last.text != text else { return last }
        let new: NamePattern = NamePattern(text)
        lastNamePattern.withLock { $0 = new }
        return new
    }
}
