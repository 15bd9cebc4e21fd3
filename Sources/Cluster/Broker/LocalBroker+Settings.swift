package import Configuration

extension LocalBroker {
    /// This broker's settings as an image has them: what it was started with, and what was changed since.
    package func configuration(in image: MetadataImage) -> BrokerConfiguration {
        let layers = image.layers(ofBroker: nodeID, given: configuration.layers.given)
        guard configuration.isChanged(by: layers) else { return configuration }
        do throws(SettingError) {
            return try BrokerConfiguration(layers, clusterID: configuration.clusterID)
        } catch {
            // They fitted when they were changed; the broker was started with others since.
            notices.cannotUseChangedSettings(because: error.message)
            return configuration
        }
    }

    /// Why this broker could not use its own settings after the changes; nil if it could.
    ///
    /// The controller checks each value. Only this broker knows the listeners and logins that they must fit.
    package func complaint(
        about changes: [ConfigChange], replacingAll: Bool, in image: MetadataImage
    ) -> ClusterError? {
        var layers = image.layers(ofBroker: nodeID, given: configuration.layers.given)
        // Settings that do not fit any more can be mended one by one.
        guard (try? BrokerConfiguration(layers, clusterID: configuration.clusterID)) != nil,
            let values = try? BrokerSettings.apply(
                changes, to: replacingAll ? [:] : layers.broker, reach: .thisBroker,
                given: layers.given)
        else { return nil }
        layers.broker = values
        do throws(SettingError) {
            _ = try BrokerConfiguration(layers, clusterID: configuration.clusterID)
            return nil
        } catch {
            return .invalidRequest(error.message)
        }
    }
}
