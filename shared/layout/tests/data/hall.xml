<?xml version="1.0" encoding="UTF-8" standalone="yes"?>
<!-- A one-way figure of eight. B-F and C-E cross, and the bay is 0.6 m from lane D-C. -->
<model version="7.0.0" name="Hall">
  <point name="A" positionX="0" positionY="0" positionZ="0" vehicleOrientationAngle="NaN" type="PARK_POSITION"/>
  <point name="B" positionX="6000" positionY="0" type="HALT_POSITION"/>
  <point name="C" positionX="12000" positionY="0" type="HALT_POSITION"/>
  <point name="D" positionX="18000" positionY="0" type="HALT_POSITION"/>
  <point name="E" positionX="6000" positionY="6000" type="HALT_POSITION"/>
  <point name="F" positionX="12000" positionY="6000" type="HALT_POSITION"/>
  <point name="G" positionX="18000" positionY="6000" type="HALT_POSITION"/>
  <point name="H" positionX="0" positionY="6000" type="HALT_POSITION"/>
  <point name="Bay 1" positionX="16000" positionY="600" type="PARK_POSITION"/>
  <path name="A --- B" sourcePoint="A" destinationPoint="B" length="9000" maxVelocity="1500" maxReverseVelocity="0"/>
  <path name="B --- F" sourcePoint="B" destinationPoint="F" length="1" maxVelocity="1000" maxReverseVelocity="0"/>
  <path name="F --- G" sourcePoint="F" destinationPoint="G" length="6000" maxVelocity="500" maxReverseVelocity="0"/>
  <path name="G --- D" sourcePoint="G" destinationPoint="D" length="6000" maxVelocity="1000" maxReverseVelocity="0"/>
  <path name="D --- C" sourcePoint="D" destinationPoint="C" length="6000" maxVelocity="1000" maxReverseVelocity="0"/>
  <path name="E --- C" sourcePoint="E" destinationPoint="C" length="8485" maxVelocity="0" maxReverseVelocity="1000"/>
  <path name="E --- H" sourcePoint="E" destinationPoint="H" length="6000" maxVelocity="1000" maxReverseVelocity="0">
    <peripheralOperation completionRequired="true" executionTrigger="AFTER_ALLOCATION" locationName="Gate 1" name="Open"/>
  </path>
  <path name="H --- A" sourcePoint="H" destinationPoint="A" length="6000" maxVelocity="1000" maxReverseVelocity="0">
    <pathLayout connectionType="DIRECT"/>
  </path>
  <path name="G --- Bay" sourcePoint="G" destinationPoint="Bay 1" length="5758" maxVelocity="1000" maxReverseVelocity="300"/>
  <path name="B --- C" sourcePoint="B" destinationPoint="C" length="6000" maxVelocity="1000" maxReverseVelocity="0" locked="true"/>
  <vehicle name="Truck 1" energyLevelCritical="20" energyLevelGood="80" maxVelocity="1500">
    <boundingBox length="800" width="600" height="500" referenceOffsetX="0" referenceOffsetY="0"/>
    <property name="vda5050:manufacturer" value="acme"/>
    <property name="vda5050:serialNumber " value="T-1"/>
    <property name="vda5050:mapId" value="ground"/>
  </vehicle>
  <vehicle name="Truck 2" maxVelocity="2000"/>
  <locationType name="Gate"><allowedPeripheralOperation name="Open"/></locationType>
  <locationType name="Charger"><allowedOperation name="CHARGE"/><allowedOperation name="NOP"/></locationType>
  <locationType name="Transfer">
    <allowedOperation name="Load cargo"/>
    <allowedOperation name="Unload cargo"/>
    <allowedOperation name="Weigh"/>
  </locationType>
  <location name="Gate 1" type="Gate"/>
  <location name="Charger 1" type="Charger"><link point="Bay 1"/></location>
  <location name="Goods in" type="Transfer">
    <link point="H"><allowedOperation name="Load cargo"/></link>
    <property name="vda5050:destinationAction.Load cargo.parameter.height" value="float:0.4"/>
  </location>
  <location name="Store" type="Transfer"><link point="F"/><link point="D"/></location>
</model>
