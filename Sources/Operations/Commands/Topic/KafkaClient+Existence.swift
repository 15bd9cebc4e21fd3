package import KafkaClient

extension KafkaClient {
    /// Whether a topic exists now; asking does not create it.
    package func hasTopic(_ name: String) throws(ClientError) -> Bool {
        do throws(ClientError) {
            _ = try topic(name, fresh: true)
            return true
        } catch {
            guard case .noSuchTopic = error else { throw error }
            return false
        }
    }
}
