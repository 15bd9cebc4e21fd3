import KafkaMessages
import KafkaProtocol

/// A group as its coordinator lists it.
package struct GroupListing: Equatable, Sendable {
    package let id: String
    /// `classic`, `consumer`, `share`, `streams`; empty if the broker is too old to tell.
    package let type: String
    package let state: String
    package let protocolType: String
    /// The broker that coordinates it.
    package let coordinator: Int32

    package var isShare: Bool { type == "share" }
}

extension KafkaClient {
    /// The groups of all brokers, sorted by name.
    package func groups() throws(ClientError) -> [GroupListing] {
        try lists(ofCoordinatorsIn: "__consumer_offsets", groups(at:)).sorted { $0.id < $1.id }
    }

    /// The groups that one broker coordinates.
    package func groups(at id: Int32) throws(ClientError) -> [GroupListing] {
        try retrying { () throws(ClientError) in
            let response = try ask(ListGroupsRequest(), of: .broker(id))
            try check(response.errorCode, "groups of broker \(id)", nil)
            return response.groups.map { group in
                GroupListing(
                    id: group.groupId, type: group.groupType.lowercased(),
                    state: group.groupState, protocolType: group.protocolType, coordinator: id)
            }
        }
    }

    /// Deletes a group that has no members, with its offsets.
    package func deleteGroup(_ id: String) throws(ClientError) {
        let request: DeleteGroupsRequest = .init(groupsNames: [id])
        try withCoordinator(of: id) { broker throws(ClientError) in
            for result in try change(request, by: .broker(broker)).results {
                if result.errorCode == ErrorCode.groupIdNotFound.rawValue, mayBeDone { return }
                try checkGroup(result.errorCode, id, nil)
            }
        }
    }

    /// Calls `body` with the coordinator of a group, and repeats it with the current one after a retriable error.
    package func withCoordinator<Result>(
        of group: String, _ body: (Int32) throws(ClientError) -> Result
    ) throws(ClientError) -> Result {
        try retrying { () throws(ClientError) in try body(try coordinator(of: .group, group)) }
    }

    /// Throws the error that a broker answered with for a group, if it is one.
    package func checkGroup(_ code: Int16, _ id: String, _ message: String?) throws(ClientError) {
        if ErrorCode(rawValue: code) == .groupIdNotFound { throw .noSuchGroup(id) }
        try check(code, "group \(id)", message)
    }
}
